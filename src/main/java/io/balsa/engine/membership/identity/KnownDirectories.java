package io.balsa.engine.membership.identity;

import io.balsa.data.MalformedException;
import io.balsa.engine.membership.ChangePlanner;
import io.balsa.engine.membership.NoteLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Records which data directory each member has run on, including this member. These records reveal
 * a peer whose directory was later replaced or rolled back.
 *
 * <p>They are stored outside the Raft log, because they must apply before a log exists and
 * regardless of its contents.
 */
public final class KnownDirectories {
  private static final String DIRECTORY = "directory";
  private static final String RUN = "run";
  private static final String FOUNDER = "founder";
  private static final String MET = "met";
  // The limit leaves room for peers that this member's log does not list yet.
  private static final int PEERS_MAX = 4 * ChangePlanner.MEMBERS_MAX;

  /** Identifies the latest start of a peer from which this member has accepted messages. */
  record SeenStart(long directory, long start, long run) {}

  private long directory;
  private long starts;
  private final List<Long> runs = new ArrayList<>();
  private final SortedMap<Long, Long> founders = new TreeMap<>();
  private final SortedMap<Long, SeenStart> lastSeen = new TreeMap<>();

  /** Creates empty records. The directory gets its own ID at the first {@link #start}. */
  public KnownDirectories() {}

  /** Records a start of this member. The result must be durable before it is sent to any peer. */
  public void start(StartupIdentity self, RandomGenerator random) {
    if (directory == 0) {
      directory = random.nextLong() | 1;
      if (self.isFounder()) {
        founders.put(self.memberId(), directory);
      }
    }
    starts++;
    runs.add(0, random.nextLong());
    if (runs.size() > DirectoryHistory.RUNS_MAX) {
      runs.remove(DirectoryHistory.RUNS_MAX);
    }
  }

  DirectoryHistory history(boolean hasHistory) {
    return new DirectoryHistory(directory, starts, runs, founders, hasHistory);
  }

  /** Returns the members whose directory is known. */
  Set<Long> members() {
    Set<Long> members = new TreeSet<>(founders.keySet());
    members.addAll(lastSeen.keySet());
    return members;
  }

  Optional<SeenStart> lastSeen(long member) {
    return Optional.ofNullable(lastSeen.get(member));
  }

  boolean isFounder(long member) {
    return founders.containsKey(member);
  }

  /** Returns whether the member is known to have run on a different directory than it claims. */
  boolean contradicts(long member, long claimed) {
    Long known =
        lastSeen.containsKey(member)
            ? (Long) lastSeen.get(member).directory()
            : founders.get(member);
    return known != null && known != claimed;
  }

  /** Records the history of an accepted peer, and returns whether anything was new. */
  boolean recordPeer(long member, DirectoryHistory peerHistory) {
    int foundersBefore = founders.size();
    peerHistory
        .founders()
        .forEach(
            (founder, founderDirectory) -> {
              if (founders.size() < DirectoryHistory.FOUNDERS_MAX) {
                founders.putIfAbsent(founder, founderDirectory);
              }
            });
    boolean isNew = false;
    if (peerHistory.isKnown() && (lastSeen.containsKey(member) || lastSeen.size() < PEERS_MAX)) {
      SeenStart now =
          new SeenStart(peerHistory.directory(), peerHistory.starts(), peerHistory.run());
      isNew = !now.equals(lastSeen.put(member, now));
    }
    return isNew || founders.size() > foundersBefore;
  }

  /**
   * Forgets removed members. The founders' directories are kept, because they distinguish this
   * cluster from a second bootstrap with the same IDs.
   */
  void forget(Set<Long> removed) {
    lastSeen.keySet().removeIf(removed::contains);
  }

  /** Returns the lines to store in the data directory. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(NoteLine.write(DIRECTORY, directory, starts));
    runs.forEach(run -> lines.add(NoteLine.write(RUN, run)));
    founders.forEach(
        (member, founderDirectory) -> lines.add(NoteLine.write(FOUNDER, member, founderDirectory)));
    lastSeen.forEach(
        (member, last) ->
            lines.add(NoteLine.write(MET, member, last.directory(), last.start(), last.run())));
    return lines;
  }

  /** Parses the output of {@link #lines}. */
  public static KnownDirectories parse(List<String> lines) throws MalformedException {
    KnownDirectories known = new KnownDirectories();
    for (String text : lines) {
      NoteLine line = NoteLine.read(text);
      if (line.is(DIRECTORY, 2)) {
        known.directory = line.number(0);
        known.starts = line.number(1);
      } else if (line.is(RUN, 1)) {
        known.runs.add(line.number(0));
      } else if (line.is(FOUNDER, 2)) {
        known.founders.put(line.number(0), line.number(1));
      } else if (line.is(MET, 4)) {
        known.lastSeen.put(
            line.number(0), new SeenStart(line.number(1), line.number(2), line.number(3)));
      } else {
        throw NoteLine.unknown(text);
      }
    }
    return known;
  }
}
