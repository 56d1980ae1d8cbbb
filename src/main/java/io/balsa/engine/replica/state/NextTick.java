package io.balsa.engine.replica.state;

import java.util.concurrent.TimeUnit;

/**
 * When the replica needs its next tick. A tick follows each input that may have left work behind.
 * After that, the replica rests for a second, unless one of its parts asks for an earlier tick. A
 * part must ask again in each tick for as long as it waits.
 */
public final class NextTick {
  private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  private long lastNanos;
  private long idleNanos; // From the last tick; 0 if no tick may be skipped.

  NextTick(long nowNanos) {
    this.lastNanos = nowNanos;
  }

  /** A tick begins, and earlier requests for one are met. */
  public void begin(long nowNanos) {
    lastNanos = nowNanos;
    idleNanos = IDLE_NANOS_MAX;
  }

  /** Asks for a tick one heartbeat interval after the last. */
  public void soon() {
    idleNanos = 0;
  }

  /** Asks for a tick at this time, or as soon after it as ticks may come. */
  public void by(long nanos) {
    idleNanos = Math.max(0, Math.min(idleNanos, nanos - lastNanos));
  }

  /** When the next tick is due, if ticks are at least this far apart. */
  public long dueNanos(long intervalNanos) {
    return lastNanos + Math.max(intervalNanos, idleNanos);
  }

  /** Whether the replica has rested for longer than this since its last tick. */
  public boolean wasIdleLongerThan(long nanos, long nowNanos) {
    return Math.min(idleNanos, nowNanos - lastNanos) > nanos;
  }
}
