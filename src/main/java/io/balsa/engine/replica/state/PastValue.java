package io.balsa.engine.replica.state;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Remembers what a revision or log index was a fixed time ago. It takes ten samples over that time.
 * For example, to look back ten minutes it samples once a minute, so the result is accurate to one
 * minute.
 */
public final class PastValue {
  private static final int SAMPLES = 10;

  private record Sample(long nanos, long value) {}

  private final long ageNanos;
  private final Deque<Sample> younger = new ArrayDeque<>();
  private long past;

  public PastValue(long ageNanos) {
    this.ageNanos = ageNanos;
  }

  /** Records the current value. Call it at each tick. */
  public void sample(long value, long nowNanos) {
    if (younger.isEmpty() || nowNanos - younger.getLast().nanos() >= ageNanos / SAMPLES) {
      younger.add(new Sample(nowNanos, value));
    }
    while (!younger.isEmpty() && nowNanos - younger.element().nanos() >= ageNanos) {
      past = younger.remove().value();
    }
  }

  /** Returns the newest sample that is old enough, or 0 if there is none. */
  public long get() {
    return past;
  }
}
