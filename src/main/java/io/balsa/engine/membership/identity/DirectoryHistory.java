package io.balsa.engine.membership.identity;

import io.balsa.engine.membership.ChangePlanner;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Identifies a member's data directory and its recent starts. Raft assumes that a member never
 * loses its log or its votes. A directory that was replaced, rolled back or cloned breaks that
 * assumption. Peers use this record to detect such a directory.
 *
 * <p>A member sends this record to each peer before any other message, and again when it changes.
 *
 * @param directory a random ID, generated when the directory got its data; 0 if it is unknown
 * @param starts how many times a member has started on the directory
 * @param runs a random number for each recent start, newest first. An old copy of the directory
 *     lacks the numbers of later starts
 * @param founders the directory ID of each of the cluster's initial members, as far as known. These
 *     IDs tell apart two clusters that were bootstrapped with the same settings
 * @param hasHistory whether the cluster may have served clients. Despite its name, this flag is not
 *     about the directory's starts
 */
public record DirectoryHistory(
    long directory,
    long starts,
    List<Long> runs,
    SortedMap<Long, Long> founders,
    boolean hasHistory) {
  /** The history of a process that has never recorded a start, or has not sent its history. */
  public static final DirectoryHistory UNKNOWN =
      new DirectoryHistory(0, 0, List.of(), new TreeMap<>(), false);

  /** The maximum number of starts that a directory remembers. */
  public static final int RUNS_MAX = 32;

  /** The most founders that a member remembers. */
  public static final int FOUNDERS_MAX = 2 * ChangePlanner.MEMBERS_MAX;

  public DirectoryHistory {
    runs = List.copyOf(runs);
    founders = Collections.unmodifiableSortedMap(new TreeMap<>(founders));
  }

  /** Returns whether this history identifies a directory and at least one start. */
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

  /** Returns whether this history includes the given start, or that start is too old to check. */
  boolean continues(long start, long run) {
    long back = starts - start;
    return back >= 0 && (back >= runs.size() || runs.get((int) back) == run);
  }
}
