package io.balsa.engine.replica.state;

import java.util.concurrent.TimeUnit;

/**
 * Tracks when the replica needs its next clock tick, so that an idle member wakes up only once a
 * second.
 *
 * <p>A tick follows each input that may have left work pending. After that the replica sleeps for a
 * second, unless one of its components requests an earlier tick. A waiting component must repeat
 * its request in every tick.
 */
public final class NextTick {
  private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  private long lastNanos;
  private long idleNanos; // The time from the last tick to the next; 0 if none may be skipped.

  NextTick(long nowNanos) {
    this.lastNanos = nowNanos;
  }

  /** Records the start of a tick, which satisfies all earlier requests. */
  public void begin(long nowNanos) {
    lastNanos = nowNanos;
    idleNanos = IDLE_NANOS_MAX;
  }

  /** Requests a tick one heartbeat interval after the last tick. */
  public void soon() {
    idleNanos = 0;
  }

  /** Requests a tick at the given time, or as soon after it as the tick interval allows. */
  public void by(long nanos) {
    idleNanos = Math.max(0, Math.min(idleNanos, nanos - lastNanos));
  }

  /** Returns when the next tick is due, given the minimum interval between ticks. */
  public long dueNanos(long intervalNanos) {
    return lastNanos + Math.max(intervalNanos, idleNanos);
  }

  /**
   * Returns whether the replica has been idle for longer than the given time since its last tick.
   */
  public boolean wasIdleLongerThan(long nanos, long nowNanos) {
    return Math.min(idleNanos, nowNanos - lastNanos) > nanos;
  }
}
