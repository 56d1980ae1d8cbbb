package io.balsa.engine.replica.status;

import io.balsa.engine.request.Reply;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.HdrHistogram.Histogram;

/** What this member was like in the last ten minutes. Its memory does not grow after that. */
public final class SampleHistory {
  private static final int SAMPLES_MAX = 600;
  private static final long INTERVAL_MILLIS = 1_000;
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long MICROS_MAX = 600_000_000;
  private static final long RECENT_MILLIS = 60_000;
  private static final long RECENT_SYNCS_MIN = 20;

  private final Deque<Reply.Sample> samples = new ArrayDeque<>(SAMPLES_MAX);
  private final Histogram writes = new Histogram(MICROS_MAX, 2); // Since the last sample.

  /** A write of a client of this member was answered after this time. */
  public void written(long nanos) {
    writes.recordValue(Math.max(0, Math.min(MICROS_MAX, nanos / 1_000)));
  }

  /** Whether it is time for a sample. */
  public boolean isDue(long nowNanos) {
    return samples.isEmpty() || nowNanos - dueNanos() >= 0;
  }

  /** The time of the next sample, after the first. */
  public long dueNanos() {
    return (samples.getLast().atMillis() + INTERVAL_MILLIS) * NANOS_PER_MILLI;
  }

  /** The latency of the writes since the last sample, at this percentile. */
  long writeMicros(double percentile) {
    return writes.getTotalCount() == 0 ? 0 : writes.getValueAtPercentile(percentile);
  }

  void add(Reply.Sample sample) {
    if (samples.size() == SAMPLES_MAX) {
      samples.removeFirst();
    }
    samples.addLast(sample);
    if (writes.getTotalCount() > 0) {
      writes.reset();
    }
  }

  /**
   * The mean time of a sync of the log in the last minute, in microseconds; 0 if there were too few
   * for a judgement.
   */
  long recentSyncMicros() {
    if (samples.isEmpty()) {
      return 0;
    }
    Reply.Sample last = samples.getLast();
    Reply.Sample first = last;
    for (Iterator<Reply.Sample> it = samples.descendingIterator(); it.hasNext(); ) {
      Reply.Sample earlier = it.next();
      if (last.atMillis() - earlier.atMillis() > RECENT_MILLIS) {
        break;
      }
      first = earlier;
    }
    long syncs = last.fsyncs() - first.fsyncs();
    return syncs < RECENT_SYNCS_MIN ? 0 : (last.fsyncMicros() - first.fsyncMicros()) / syncs;
  }

  public Reply.History report(long nowNanos) {
    return new Reply.History(nowNanos / NANOS_PER_MILLI, List.copyOf(samples));
  }
}
