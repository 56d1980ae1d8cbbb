package io.balsa.client.link;

import io.balsa.data.Endpoint;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a client that writes talks to the leader in place of its current endpoint, which
 * saves the follower's hop. The preference lasts only while the leader keeps answering writes: one
 * that has gone silent is given up about when the cluster elects another, long before a request
 * times out. Has no clock: times are those of {@link System#nanoTime}. Any thread.
 */
final class LeaderPreference {
  private static final long CONFIRMED_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long SEARCH_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long AVOIDED_NANOS = TimeUnit.SECONDS.toNanos(60);

  private final Map<Endpoint, Long> failedNanos = new HashMap<>();
  private Endpoint leader; // Null for none.
  private long confirmedNanos;
  private long forwardedNanos; // When a follower last answered a write.
  private long searchedNanos;

  LeaderPreference(long nowNanos) {
    forwardedNanos = nowNanos - CONFIRMED_NANOS;
    searchedNanos = nowNanos - SEARCH_INTERVAL_NANOS;
  }

  /** The leader while it is preferred, else {@code current}. */
  synchronized Endpoint choose(Endpoint current, long nowNanos) {
    return isConfirmed(nowNanos) ? leader : current;
  }

  private boolean isConfirmed(long nowNanos) {
    return leader != null && nowNanos - confirmedNanos < CONFIRMED_NANOS;
  }

  /**
   * A member has answered a write.
   *
   * @return whether to ask the other endpoints now which of them is the leader
   */
  synchronized boolean answered(Endpoint endpoint, boolean isLeader, long nowNanos) {
    if (endpoint.equals(leader)) {
      leader = isLeader ? leader : null;
      confirmedNanos = nowNanos;
    }
    if (isLeader) {
      return false;
    }
    boolean isBusy = nowNanos - forwardedNanos < CONFIRMED_NANOS;
    forwardedNanos = nowNanos;
    if (!isBusy || isConfirmed(nowNanos) || nowNanos - searchedNanos < SEARCH_INTERVAL_NANOS) {
      return false;
    }
    searchedNanos = nowNanos;
    return true;
  }

  /** An endpoint that was asked says that it is the leader. */
  synchronized void found(Endpoint endpoint, long nowNanos) {
    Long failed = failedNanos.get(endpoint);
    if (failed == null || nowNanos - failed >= AVOIDED_NANOS) {
      leader = endpoint;
      confirmedNanos = nowNanos;
    }
  }

  /** The client fails over from an endpoint: being the leader must not bring it straight back. */
  synchronized void left(Endpoint endpoint, long nowNanos) {
    failedNanos.values().removeIf(failed -> nowNanos - failed >= AVOIDED_NANOS);
    failedNanos.put(endpoint, nowNanos);
    if (endpoint.equals(leader)) {
      leader = null;
    }
  }
}
