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
 * Compares the other members' clocks with this one's. The pings that keep each stream alive carry
 * their sender's time. Releases up to 0.5.0 send zeros there, and are asked for their status once a
 * minute instead. Written by the thread of the transport, read by any.
 */
final class PeerClocks {
  private static final long POLL_MILLIS = 60_000;

  /**
   * @param lastMillis by how much the newest ping was ahead
   * @param aheadMillis the estimate
   */
  private record Reading(long lastMillis, long aheadMillis) {}

  private final LongSupplier clockMillis;
  private final LongFunction<Future<Buffer>> status;
  private final Map<Long, Reading> readings = new ConcurrentHashMap<>();
  private final Map<Long, Long> polledMillis = new ConcurrentHashMap<>();

  /**
   * @param status asks a member for its status document
   */
  PeerClocks(LongSupplier clockMillis, LongFunction<Future<Buffer>> status) {
    this.clockMillis = clockMillis;
    this.status = status;
  }

  /** The payload of a ping from this process, now. */
  static Buffer ping() {
    return Buffer.buffer(Long.BYTES).appendLong(System.currentTimeMillis());
  }

  /** A member has sent a ping. */
  void pinged(long member, Buffer payload) {
    long sentMillis = payload.getLong(0);
    if (sentMillis == 0) {
      pollIfDue(member);
      return;
    }
    long ahead = sentMillis - clockMillis.getAsLong();
    Reading before = readings.get(member);
    // A ping that was delayed, or read after a pause, seems to come from a clock that is behind.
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
              } else { // It is down, or of a release that does not tell its clock.
                readings.remove(member);
              }
            });
  }

  /** By how much the member's clock is ahead of this one; 0 if that is unknown. */
  long aheadMillis(long member) {
    Reading reading = readings.get(member);
    return reading == null ? 0 : reading.aheadMillis();
  }

  /** Forgets all other members. */
  void retain(Set<Long> members) {
    readings.keySet().retainAll(members);
    polledMillis.keySet().retainAll(members);
  }
}
