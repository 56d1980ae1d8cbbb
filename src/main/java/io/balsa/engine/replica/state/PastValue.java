package io.balsa.engine.replica.state;

import java.util.ArrayDeque;
import java.util.Deque;

/** What a revision or an index was a fixed time ago, to a tenth of that time. */
public final class PastValue {
  private static final int SAMPLES = 10;

  private record Sample(long nanos, long value) {}

  private final long ageNanos;
  private final Deque<Sample> younger = new ArrayDeque<>();
  private long past;

  public PastValue(long ageNanos) {
    this.ageNanos = ageNanos;
  }

  /** Notes the present value; call it at each tick. */
  public void sample(long value, long nowNanos) {
    if (younger.isEmpty() || nowNanos - younger.getLast().nanos() >= ageNanos / SAMPLES) {
      younger.add(new Sample(nowNanos, value));
    }
    while (!younger.isEmpty() && nowNanos - younger.element().nanos() >= ageNanos) {
      past = younger.remove().value();
    }
  }

  /** The newest value that is old enough; 0 for none. */
  public long get() {
    return past;
  }
}
