package io.balsa.engine.consensus;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Samples a leader's commit index over time, so that the leader can tell how long a follower has
 * been behind. A lookup may return a lower index than was committed at that time, but never a
 * higher index.
 */
final class CommitHistory {
  private static final int SAMPLES_MAX = 100;

  private final NavigableMap<Long, Long> commitByTick = new TreeMap<>();

  /**
   * Records the commit index at a tick.
   *
   * @param keptTicks how far back lookups will reach
   */
  void add(long tick, long commit, long keptTicks) {
    Map.Entry<Long, Long> last = commitByTick.lastEntry();
    if (last == null
        || (commit > last.getValue() && tick - last.getKey() > keptTicks / SAMPLES_MAX)) {
      commitByTick.put(tick, commit);
      Long oldest = commitByTick.floorKey(tick - keptTicks);
      if (oldest != null) {
        commitByTick.headMap(oldest).clear();
      }
    }
  }

  /** Returns an index that was committed by the given tick, or 0 before the first sample. */
  long at(long tick) {
    Map.Entry<Long, Long> sample = commitByTick.floorEntry(tick);
    return sample == null ? 0 : sample.getValue();
  }
}
