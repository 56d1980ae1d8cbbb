package io.balsa.port;

import io.balsa.port.MetricsText.Bucket;
import io.balsa.port.MetricsText.Distribution;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The latencies of one kind of request: a histogram of all of them, and the maximum of the recent
 * ones. This class is thread-safe.
 */
public final class LatencyHistogram {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int RECENT_MINUTES = 3; // The current minute, and the two before it.

  private final long[] boundsNanos;
  private final long[] counts; // Not cumulative. The last one is for latencies above all bounds.
  private final long[] maxNanosByAge = new long[RECENT_MINUTES]; // The current minute comes first.
  private double sumNanos; // A long would overflow: the streams' lifetimes add up to centuries.
  private long minuteStartNanos;

  /** Creates a histogram whose buckets have these inclusive upper bounds, in ascending order. */
  LatencyHistogram(long[] boundsNanos, long nowNanos) {
    this.boundsNanos = boundsNanos;
    this.counts = new long[boundsNanos.length + 1];
    this.minuteStartNanos = nowNanos;
  }

  /** Records the latency of a request that has ended now, by {@link System#nanoTime}. */
  public synchronized void record(long nanos, long nowNanos) {
    int bucket = 0;
    while (bucket < boundsNanos.length && nanos > boundsNanos[bucket]) {
      bucket++;
    }
    counts[bucket]++;
    sumNanos += (double) nanos;
    advance(nowNanos);
    maxNanosByAge[0] = Math.max(maxNanosByAge[0], nanos);
  }

  /** Returns the histogram, in seconds. */
  synchronized Distribution distribution(List<String> labels) {
    List<Bucket> buckets = new ArrayList<>();
    long count = 0;
    for (int i = 0; i < boundsNanos.length; i++) {
      count += counts[i];
      buckets.add(new Bucket(boundsNanos[i] / NANOS_PER_SECOND, count));
    }
    count += counts[boundsNanos.length];
    return new Distribution(buckets, count, sumNanos / NANOS_PER_SECOND, labels);
  }

  /** Returns the highest latency of the last two to three minutes, or 0 if there was no request. */
  synchronized double recentMaxSeconds(long nowNanos) {
    advance(nowNanos);
    return Arrays.stream(maxNanosByAge).max().orElseThrow() / NANOS_PER_SECOND;
  }

  private void advance(long nowNanos) {
    long minutes = (nowNanos - minuteStartNanos) / MINUTE_NANOS;
    if (minutes > 0) {
      int shift = (int) Math.min(minutes, RECENT_MINUTES);
      System.arraycopy(maxNanosByAge, 0, maxNanosByAge, shift, RECENT_MINUTES - shift);
      Arrays.fill(maxNanosByAge, 0, shift, 0);
      minuteStartNanos += minutes * MINUTE_NANOS;
    }
  }
}
