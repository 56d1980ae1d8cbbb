package io.balsa.engine.membership.join;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Keeps the questions of one instance from growing with its fleet, once its cluster has answered.
 * Each question takes a connection, and the seeds may stand for every instance. So most rounds ask
 * a sample, the pauses grow, and rounds that ask all are the rarer the more there are. With few
 * seeds, it limits nothing.
 */
final class ProbeThrottle {
  static final int FEW = 8;

  private static final int SAMPLE_SIZE = 2;
  private static final long SAMPLE_PAUSE_MILLIS_MAX = 2_000;
  private static final long GAP_MILLIS_PER_SEED = 250;
  private static final long GAP_MILLIS_MAX = 20_000; // A foreign cluster is remembered for 30 s.
  private static final int DOUBLINGS_MAX = 8;

  private int nextSeed;
  private int pauses; // In a row.
  private long fullNanos;

  /**
   * @param id of the instance, so that not all begin with the same seeds
   */
  ProbeThrottle(long id) {
    this.nextSeed = Long.hashCode(id);
  }

  /** Whether the next round asks all seeds. */
  boolean isFullDue(List<String> seeds, long nowNanos) {
    return seeds.size() <= FEW || (nowNanos - fullNanos) / 1_000_000 >= gapMillis(seeds);
  }

  /** Starts the time until the next round that asks all. */
  void postponeFull(long nowNanos) {
    fullNanos = nowNanos;
  }

  /** The next seeds in turn, of more than {@link #FEW}. */
  List<String> sample(List<String> seeds) {
    return IntStream.range(0, SAMPLE_SIZE)
        .mapToObj(i -> seeds.get(Math.floorMod(nextSeed++, seeds.size())))
        .toList();
  }

  /** The pause before a round that asks a sample. */
  long samplePauseMillis(long firstMillis) {
    return doubled(firstMillis, SAMPLE_PAUSE_MILLIS_MAX);
  }

  /** The pause before a round that asks all again, since the last one has shown nothing new. */
  long fullPauseMillis(List<String> seeds, long firstMillis) {
    return seeds.size() <= FEW ? firstMillis : doubled(firstMillis, gapMillis(seeds));
  }

  /** What the instance waited for has happened: the pauses begin anew. */
  void resetPauses() {
    pauses = 0;
  }

  private long doubled(long firstMillis, long millisMax) {
    long millis = Math.min(firstMillis << pauses, millisMax);
    pauses = Math.min(pauses + 1, DOUBLINGS_MAX);
    return millis;
  }

  private static long gapMillis(List<String> seeds) {
    return Math.min(GAP_MILLIS_PER_SEED * seeds.size(), GAP_MILLIS_MAX);
  }
}
