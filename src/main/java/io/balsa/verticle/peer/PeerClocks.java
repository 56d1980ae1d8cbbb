package io.balsa.verticle.peer;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Estimates the clock skew between this member and each of its peers.
 *
 * <p>The keep-alive pings on each peer stream carry the sender's wall clock time. Releases up to
 * 0.5.0 send zeros instead, so their status is polled once a minute. The transport's thread updates
 * the estimates, and any thread may read them.
 */
final class PeerClocks {
  private static final long POLL_MILLIS = 60_000;

  /**
   * The measured skew of one peer's clock.
   *
   * @param lastMillis how far the time in the latest ping was ahead of the local clock
   * @param aheadMillis the estimated skew
   */
  private record Reading(long lastMillis, long aheadMillis) {}

  private final LongSupplier clockMillis;
  private final LongFunction<Future<Buffer>> status;
  private final Map<Long, Reading> readings = new ConcurrentHashMap<>();
  private final Map<Long, Long> polledMillis = new ConcurrentHashMap<>();

  /**
   * Creates an instance without any measurements.
   *
   * @param status fetches a member's status JSON
   */
  PeerClocks(LongSupplier clockMillis, LongFunction<Future<Buffer>> status) {
    this.clockMillis = clockMillis;
    this.status = status;
  }

  /** Returns a ping payload that carries the current time. */
  static Buffer ping() {
    return Buffer.buffer(Long.BYTES).appendLong(System.currentTimeMillis());
  }

  /** Updates a member's estimate from a ping that it has sent. */
  void pinged(long member, Buffer payload) {
    long sentMillis = payload.getLong(0);
    if (sentMillis == 0) {
      pollIfDue(member);
      return;
    }
    long ahead = sentMillis - clockMillis.getAsLong();
    Reading before = readings.get(member);
    // Use the larger of the last two values. A ping that was delayed, or read after a pause, makes
    // the sender's clock seem behind.
    readings.put(
        member, new Reading(ahead, Math.max(ahead, before == null ? 0 : before.lastMillis())));
  }

  private void pollIfDue(long member) {
    long now = clockMillis.getAsLong();
    Long last = polledMillis.get(member);
    if (last != null && Math.abs(now - last) < POLL_MILLIS) {
      return;
    }
    polledMillis.put(member, now);
    status
        .apply(member)
        .map(document -> new JsonObject(document).getLong("clockMillis", 0L))
        .onComplete(
            reported -> {
              if (reported.succeeded() && reported.result() > 0) {
                long ahead = reported.result() - clockMillis.getAsLong();
                readings.put(member, new Reading(ahead, ahead));
              } else { // The member is down, or its release does not report its clock.
                readings.remove(member);
              }
            });
  }

  /** Returns how far a member's clock is ahead of the local clock, or 0 if that is unknown. */
  long aheadMillis(long member) {
    Reading reading = readings.get(member);
    return reading == null ? 0 : reading.aheadMillis();
  }

  /** Forgets the members that are not in the set. */
  void retain(Set<Long> members) {
    readings.keySet().retainAll(members);
    polledMillis.keySet().retainAll(members);
  }
}
