package io.balsa.client.link.http;

import io.balsa.client.link.Endpoints;
import io.balsa.client.link.FaultException;
import io.balsa.data.Endpoint;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Keeps a client's endpoints up to date by fetching the cluster's member list.
 *
 * <p>It serves clients that are configured with seeds, the initial addresses through which they
 * find the cluster. Seeds may cover only some members, or be outdated during a rolling update. This
 * class therefore adds the listed members' peer URLs as endpoints. Refreshes are triggered by
 * calls, so an idle client sends nothing.
 *
 * <p>After a member has left, another cluster may reuse its address. Authentication does not reveal
 * this if both clusters use the same shared secret. An address from the member list therefore
 * receives calls only after it has reported the same cluster ID as the seeds.
 *
 * <p>This class is thread-safe.
 */
final class MemberListTracker {
  private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Endpoints endpoints;
  private final Function<Endpoint, Future<JsonObject>> fetchMembers;
  private final Consumer<List<Endpoint>> onChange;
  private final LongSupplier nanoTime;
  private final int salt;
  // For each member ID, the number of the first list that showed the member as serving.
  private final Map<String, Long> firstSeenInList = new HashMap<>();
  // The cluster ID check of each discovered address.
  private final Map<Endpoint, Future<Void>> checks = new HashMap<>();
  private long listCount;
  private Endpoint source; // The endpoint of the last refresh; null after a failure.
  private String clusterId; // The ID in the last member list; null until then.
  private long refreshedNanos;

  /**
   * Creates a tracker that fetches the list at the first call.
   *
   * @param fetchMembers fetches the JSON of {@code /v1/members}, and must complete within seconds
   * @param onChange receives all endpoints after each refresh
   * @param salt shuffles the members, so that clients spread over them
   */
  MemberListTracker(
      Endpoints endpoints,
      Function<Endpoint, Future<JsonObject>> fetchMembers,
      Consumer<List<Endpoint>> onChange,
      LongSupplier nanoTime,
      int salt) {
    this.endpoints = endpoints;
    this.fetchMembers = fetchMembers;
    this.onChange = onChange;
    this.nanoTime = nanoTime;
    this.salt = salt | 1;
    this.refreshedNanos = nanoTime.getAsLong() - REFRESH_NANOS;
  }

  /** Completes when the endpoint may be sent a call, or fails with a {@link FaultException}. */
  Future<Void> admit(Endpoint endpoint) {
    Promise<Void> refreshed = null;
    Future<Void> admitted;
    synchronized (this) {
      admitted = endpoints.isGiven(endpoint) ? Future.succeededFuture() : checks.get(endpoint);
      if (admitted == null || admitted.failed()) {
        refreshed = Promise.promise();
        admitted = refreshed.future();
        checks.put(endpoint, admitted);
      } else if (isRefreshDue(endpoint)) {
        refreshed = Promise.promise();
      }
      if (refreshed != null) {
        source = endpoint;
        refreshedNanos = nanoTime.getAsLong();
      }
    }
    if (refreshed != null) {
      refresh(endpoint).onComplete(refreshed);
    }
    return admitted;
  }

  /**
   * Forgets an endpoint's check when its connection ends, because the next connection may reach
   * another process.
   */
  synchronized void invalidate(Endpoint endpoint) {
    checks.remove(endpoint);
    source = endpoint.equals(source) ? null : source;
  }

  private boolean isRefreshDue(Endpoint endpoint) {
    long age = nanoTime.getAsLong() - refreshedNanos;
    return endpoint.equals(endpoints.current())
        && age >= (endpoint.equals(source) ? REFRESH_NANOS : PAUSE_NANOS);
  }

  private Future<Void> refresh(Endpoint endpoint) {
    return fetchMembers
        .apply(endpoint)
        .compose(document -> applyMemberList(endpoint, document))
        .transform(
            all -> {
              if (all.failed()) {
                return Future.failedFuture(failed(endpoint, all.cause()));
              }
              onChange.accept(all.result());
              return Future.succeededFuture();
            });
  }

  private synchronized Future<List<Endpoint>> applyMemberList(
      Endpoint endpoint, JsonObject document) {
    String id = document.getString("clusterId");
    if (!endpoints.isGiven(endpoint) && !id.equals(clusterId)) {
      checks.remove(endpoint);
      return Future.failedFuture(
          "it belongs to cluster " + id + ", but the seeds belong to cluster " + clusterId);
    }
    if (!id.equals(clusterId)) {
      checks.clear();
    }
    clusterId = id;
    endpoints.follow(peerUrls(document));
    checks.keySet().retainAll(endpoints.all());
    return Future.succeededFuture(endpoints.all());
  }

  /**
   * Returns the peer URLs of the serving members, newest member first. A rollout stops the older
   * members next. Preferring those would drive all clients from one stopping member to the next,
   * until they all had to leave a single member at once.
   */
  private List<Endpoint> peerUrls(JsonObject document) {
    List<JsonObject> serving =
        document.getJsonArray("members").stream()
            .map(JsonObject.class::cast)
            .filter(MemberListTracker::serves)
            .toList();
    List<String> ids = serving.stream().map(member -> member.getString("id")).toList();
    firstSeenInList.keySet().retainAll(ids);
    ids.forEach(id -> firstSeenInList.putIfAbsent(id, listCount));
    listCount++;
    return serving.stream()
        .sorted(
            Comparator.comparing(
                (JsonObject member) -> member.getString("id"),
                Comparator.<String, Long>comparing(id -> -firstSeenInList.get(id))
                    .thenComparingInt(id -> id.hashCode() * salt)))
        .flatMap(member -> member.getJsonArray("peerUrls").stream().limit(1))
        .flatMap(url -> Endpoint.parse(String.valueOf(url)).stream())
        .toList();
  }

  /**
   * Whether a member should receive calls. A learner without a {@code state} field should not: it
   * has not caught up, or it is unmanaged and may never have caught up.
   */
  private static boolean serves(JsonObject member) {
    String state = member.getString("state");
    return state == null ? !member.getBoolean("learner") : state.equals("active");
  }

  /** Returns the fault for the calls that waited for a failed check. None of them was sent. */
  private synchronized FaultException failed(Endpoint endpoint, Throwable failure) {
    source = null;
    return new FaultException(Attempt.unreachable(endpoint, failure).beforeSending());
  }
}
