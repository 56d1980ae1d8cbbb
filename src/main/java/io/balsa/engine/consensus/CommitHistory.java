package io.balsa.engine.consensus;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** What one leader had committed at earlier times. It errs towards too little. */
final class CommitHistory {
  private static final int SAMPLES_MAX = 100;

  private final NavigableMap<Long, Long> commitByTick = new TreeMap<>();

  /**
   * Notes the commit index.
   *
   * @param keptTicks the greatest age that will be asked for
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

  /** An index that was committed at this tick; 0 before the first note. */
  long at(long tick) {
    Map.Entry<Long, Long> sample = commitByTick.floorEntry(tick);
    return sample == null ? 0 : sample.getValue();
  }
}
