package io.balsa.engine.membership.identity;

import io.balsa.engine.membership.ChangePlanner;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Which data directory a process runs on, and which founding its log comes from. A member tells
 * this to each peer before any message, and again when it changes.
 *
 * @param directory drawn when the directory got its data; 0 if it is unknown
 * @param starts how often the directory was started
 * @param runs a number drawn at each of the last starts, the newest first
 * @param founders the directory of each founder, as far as known
 * @param hasHistory whether its cluster may have served clients
 */
public record DirectoryHistory(
    long directory,
    long starts,
    List<Long> runs,
    SortedMap<Long, Long> founders,
    boolean hasHistory) {
  /** Of a release up to 0.4.0. */
  public static final DirectoryHistory UNKNOWN =
      new DirectoryHistory(0, 0, List.of(), new TreeMap<>(), false);

  /** The most runs that a directory remembers. */
  public static final int RUNS_MAX = 32;

  /** The most founders that a member remembers. */
  public static final int FOUNDERS_MAX = 2 * ChangePlanner.MEMBERS_MAX;

  public DirectoryHistory {
    runs = List.copyOf(runs);
    founders = Collections.unmodifiableSortedMap(new TreeMap<>(founders));
  }

  /** Whether it names a directory and a run. */
  public boolean isKnown() {
    return directory != 0 && !runs.isEmpty();
  }

  /** Whether the two are known to be different processes. */
  public boolean isOtherRunThan(DirectoryHistory other) {
    return isKnown() && other.isKnown() && run() != other.run();
  }

  long run() {
    return runs.get(0);
  }

  /** Whether the directory has been through that run; true also if that is too long ago to say. */
  boolean continues(long start, long run) {
    long back = starts - start;
    return back >= 0 && (back >= runs.size() || runs.get((int) back) == run);
  }
}
