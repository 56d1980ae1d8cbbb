package io.balsa.verticle.peer;

import io.vertx.core.buffer.Buffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Estimates the clock skew between this member and each of its peers.
 *
 * <p>The keep-alive pings on each peer stream carry the sender's wall clock time. The transport's
 * thread updates the estimates, and any thread may read them.
 */
final class PeerClocks {
  /**
   * The measured skew of one peer's clock.
   *
   * @param lastMillis how far the time in the latest ping was ahead of the local clock
   * @param aheadMillis the estimated skew
   */
  private record Reading(long lastMillis, long aheadMillis) {}

  private final LongSupplier clockMillis;
  private final Map<Long, Reading> readings = new ConcurrentHashMap<>();

  PeerClocks(LongSupplier clockMillis) {
    this.clockMillis = clockMillis;
  }

  /** Returns a ping payload that carries the current time. */
  static Buffer ping() {
    return Buffer.buffer(Long.BYTES).appendLong(System.currentTimeMillis());
  }

  /** Updates a member's estimate from a ping that it has sent. */
  void pinged(long member, Buffer payload) {
    long ahead = payload.getLong(0) - clockMillis.getAsLong();
    Reading before = readings.get(member);
    // Use the larger of the last two values. A ping that was delayed, or read after a pause, makes
    // the sender's clock seem behind.
    readings.put(
        member, new Reading(ahead, Math.max(ahead, before == null ? 0 : before.lastMillis())));
  }

  /** Returns how far a member's clock is ahead of the local clock, or 0 if that is unknown. */
  long aheadMillis(long member) {
    Reading reading = readings.get(member);
    return reading == null ? 0 : reading.aheadMillis();
  }

  /** Forgets the members that are not in the set. */
  void retain(Set<Long> members) {
    readings.keySet().retainAll(members);
  }
}
