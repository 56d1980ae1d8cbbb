package io.balsa.data;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a queued call can still finish before its deadline, based on how long recent
 * calls took. Without this check, an overloaded queue would always start the call that is about to
 * expire, and no call would finish in time.
 *
 * <p>A call with too little time left is refused before it starts, so its caller knows that it had
 * no effect.
 */
public final class ServiceTime {
  private static final int SAMPLES = 8;
  // The time allowed for the refusal or the result to reach the caller.
  private static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final long[] samples = new long[SAMPLES];
  private int next;
  private long neededNanos = MARGIN_NANOS; // Negative if it must be computed.

  /** Records how long a call took after it left the queue. */
  public void add(long nanos) {
    samples[next] = nanos;
    next = (next + 1) % SAMPLES;
    neededNanos = -1;
  }

  /**
   * Returns whether a call may still start. If the estimated duration is too high, it could refuse
   * every call and stall the queue. A call may therefore always start during the first half of its
   * timeout.
   *
   * @param leftNanos the time until the call's deadline
   * @param waitedNanos the time since the call was made
   */
  public boolean allows(long leftNanos, long waitedNanos) {
    return leftNanos > 0 && (waitedNanos <= leftNanos || leftNanos >= neededNanos());
  }

  /**
   * Estimates the time that a call needs. It uses the second longest sample, because a single stall
   * says nothing about the next call.
   */
  private long neededNanos() {
    if (neededNanos < 0) {
      long[] sorted = samples.clone();
      Arrays.sort(sorted);
      neededNanos = MARGIN_NANOS + 2 * sorted[SAMPLES - 2];
    }
    return neededNanos;
  }
}
