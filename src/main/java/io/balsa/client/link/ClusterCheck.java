package io.balsa.client.link;

import io.balsa.data.Endpoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Decides whether the endpoints of a client belong to different live clusters, when to find that
 * out, and how long a call waits for it. Has no clock: times are those of {@link System#nanoTime}.
 * Not thread-safe.
 *
 * <p>A round asks all endpoints at once for their cluster ID, which a member tells only with a
 * quorum. Only the answers of one round are compared, because a restore changes the ID. Calls start
 * the rounds, so an idle client sends nothing.
 *
 * <p>If the endpoints are seeds, the first round asks every address of their names. That costs a
 * TLS handshake for each address. So once such a round has found exactly one cluster, it is
 * repeated only when a connection shows another cluster ID, and not after each failover.
 */
final class ClusterCheck {
  /** The longest wait for an endpoint after another one has told its cluster. */
  private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  // From the end of a round to the next one.
  private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
  private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  private final List<Endpoint> endpoints;
  private final Set<Endpoint> targets = new LinkedHashSet<>(); // The present round asks these.
  private final Map<Endpoint, String> answers = new HashMap<>(); // Null for no live cluster.
  private boolean isRoundRunning;
  private boolean delaysCalls; // The present round does not only look for missing endpoints.
  private Long firstIdNanos; // Of the present round; null before.
  private Long endedNanos; // Null until a round has ended.
  private long pauseNanos = PAUSE_NANOS_MIN; // Until missing endpoints are asked again.
  private boolean isCheckRequested = true;
  private String clusterId;
  private String mismatch;
  private boolean comparesAddresses; // The present round does so, or else the next round will.
  private String idOfAddresses; // The last successful comparison of addresses has found this ID.
  private String seenId; // A connection has shown this ID last.
  private boolean isSeenIdNew;

  ClusterCheck(List<Endpoint> endpoints, boolean areSeeds) {
    this.comparesAddresses = areSeeds;
    this.endpoints = endpoints;
  }

  /** The next call may reach another member than the last one did. */
  void requestCheck() {
    // A single seed is in doubt only until the client has reached a member.
    isCheckRequested |= endpoints.size() > 1 || seenId == null;
  }

  /** Takes the cluster ID that a connection of a client with seeds has shown. */
  void recordClusterId(String id) {
    isSeenIdNew |= !Objects.equals(id, seenId);
    seenId = id;
  }

  /** Whether each endpoint of the present round must be {@link #resolved} before it is asked. */
  boolean comparesAddresses() {
    return comparesAddresses;
  }

  /**
   * Replaces a seed by its addresses for the present round.
   *
   * @return the addresses to ask, without those that another seed has led to
   */
  List<Endpoint> resolved(Endpoint seed, List<Endpoint> addresses, long nowNanos) {
    targets.remove(seed);
    List<Endpoint> added =
        addresses.stream().distinct().filter(each -> !targets.contains(each)).toList();
    targets.addAll(added);
    if (targets.size() == 1 && mismatch == null) {
      delaysCalls = false; // There is nothing to compare, and the round only learns the ID.
    }
    compare(nowNanos);
    return added;
  }

  /**
   * A call is about to be sent.
   *
   * @return whether a round begins: each endpoint must then be asked, and be {@link #answered} once
   */
  boolean beginRound(long nowNanos) {
    if (isRoundRunning) {
      return false;
    }
    if (isSeenIdNew && !Objects.equals(seenId, idOfAddresses)) {
      comparesAddresses = true;
      isCheckRequested = true;
    }
    isSeenIdNew = false;
    if ((endpoints.size() == 1 && !comparesAddresses) || !isDue(nowNanos)) {
      return false;
    }
    delaysCalls = isCheckRequested || mismatch != null;
    pauseNanos = delaysCalls ? PAUSE_NANOS_MIN : Math.min(2 * pauseNanos, PAUSE_NANOS_MAX);
    isRoundRunning = true;
    isCheckRequested = false;
    firstIdNanos = null;
    answers.clear();
    targets.clear();
    targets.addAll(endpoints);
    return true;
  }

  private boolean isDue(long nowNanos) {
    if (endedNanos == null) {
      return true;
    }
    if (isCheckRequested || mismatch != null) {
      return nowNanos - endedNanos >= PAUSE_NANOS_MIN;
    }
    // A member that was missing may return in another cluster.
    return nowNanos - endedNanos >= pauseNanos && answers.containsValue(null);
  }

  /**
   * Takes the outcome of the present round at one endpoint.
   *
   * @param id null if it has not answered for a live cluster
   */
  void answered(Endpoint endpoint, String id, long nowNanos) {
    answers.put(endpoint, id);
    if (id != null && firstIdNanos == null) {
      firstIdNanos = nowNanos;
    }
    compare(nowNanos);
  }

  private void compare(long nowNanos) {
    Map<String, List<Endpoint>> clusters = clusters();
    if (clusters.size() > 1) {
      mismatch = describe(clusters);
      delaysCalls = false;
    }
    if (answers.size() == targets.size()) {
      isRoundRunning = false;
      endedNanos = nowNanos;
      // Not before the end: the other cluster may only be slow.
      if (clusters.size() == 1) {
        mismatch = null;
        clusterId = clusters.keySet().iterator().next();
        idOfAddresses = comparesAddresses ? clusterId : idOfAddresses;
        comparesAddresses = false;
      }
    }
  }

  /**
   * How long a call to this endpoint waits for further answers: 0 for not at all, and {@link
   * Long#MAX_VALUE} while no endpoint has told its cluster.
   */
  long delayNanos(Endpoint target, long nowNanos) {
    if (!isRoundRunning || !delaysCalls || cannotChangeCluster(target)) {
      return 0;
    }
    return firstIdNanos == null
        ? Long.MAX_VALUE
        : Math.max(0, GRACE_NANOS - (nowNanos - firstIdNanos));
  }

  /** Whether the endpoint is of the cluster in use, or has failed, as the call most likely will. */
  private boolean cannotChangeCluster(Endpoint target) {
    String id = answers.get(target);
    return mismatch == null && answers.containsKey(target) && (id == null || id.equals(clusterId));
  }

  /** The live clusters with their endpoints, for people; null unless there are several. */
  String mismatch() {
    return mismatch;
  }

  /** The ID of the last round that found exactly one cluster; null before. */
  String clusterId() {
    return clusterId;
  }

  private Map<String, List<Endpoint>> clusters() {
    Map<String, List<Endpoint>> clusters = new LinkedHashMap<>();
    for (Endpoint endpoint : targets) {
      String id = answers.get(endpoint);
      if (id != null) {
        clusters.computeIfAbsent(id, first -> new ArrayList<>()).add(endpoint);
      }
    }
    return clusters;
  }

  private static String describe(Map<String, List<Endpoint>> clusters) {
    return clusters.entrySet().stream()
        .map(cluster -> "cluster " + cluster.getKey() + " at " + cluster.getValue())
        .collect(Collectors.joining(", "));
  }
}
