package io.balsa.data;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * The rule of the queues whose calls have deadlines: a call is begun only if it has the time that
 * such calls have lately taken. Otherwise it is refused, while that is still certain. Without this
 * rule an overloaded queue always begins the call that is about to expire, and acknowledges none.
 *
 * <p>A call may always be begun in the first half of its time, so no estimate can stop a queue.
 */
public final class ServiceTime {
  private static final int SAMPLES = 8;
  // For the refusal, or the result, to reach the caller.
  private static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final long[] samples = new long[SAMPLES];
  private int next;
  private long neededNanos = MARGIN_NANOS; // Negative if it must be computed.

  /** A call has been served, in this time after it left the queue. */
  public void add(long nanos) {
    samples[next] = nanos;
    next = (next + 1) % SAMPLES;
    neededNanos = -1;
  }

  /**
   * Whether a call may still be begun.
   *
   * @param leftNanos until its deadline
   * @param waitedNanos since it was made
   */
  public boolean allows(long leftNanos, long waitedNanos) {
    return leftNanos > 0 && (waitedNanos <= leftNanos || leftNanos >= neededNanos());
  }

  /** By the second longest sample: a single stall says nothing about the next call. */
  private long neededNanos() {
    if (neededNanos < 0) {
      long[] sorted = samples.clone();
      Arrays.sort(sorted);
      neededNanos = MARGIN_NANOS + 2 * sorted[SAMPLES - 2];
    }
    return neededNanos;
  }
}
