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
 * What a data directory remembers of itself and of the directories of other members. It is kept
 * beside the log, because it must hold before there is a log, and whatever the log says.
 */
public final class KnownDirectories {
  private static final String DIRECTORY = "directory";
  private static final String RUN = "run";
  private static final String FOUNDER = "founder";
  private static final String MET = "met";
  // Processes that this member's log does not know yet count too.
  private static final int PEERS_MAX = 4 * ChangePlanner.MEMBERS_MAX;

  /** The last run of a member that this one has heard. */
  record SeenStart(long directory, long start, long run) {}

  private long directory;
  private long starts;
  private final List<Long> runs = new ArrayList<>();
  private final SortedMap<Long, Long> founders = new TreeMap<>();
  private final SortedMap<Long, SeenStart> lastSeen = new TreeMap<>();

  /** Knows nothing, not even its own directory. */
  public KnownDirectories() {}

  /** Counts a start. The result must be durable before a peer hears of it. */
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

  /** The members whose directory is known. */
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

  /** Whether another directory is known to have this member's id. */
  boolean contradicts(long member, long claimed) {
    Long known =
        lastSeen.containsKey(member)
            ? (Long) lastSeen.get(member).directory()
            : founders.get(member);
    return known != null && known != claimed;
  }

  /** Remembers a process that is heard; returns whether anything was new. */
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

  /** Forgets removed members, but never a founder: they tell this history from another. */
  void forget(Set<Long> removed) {
    lastSeen.keySet().removeIf(removed::contains);
  }

  /** What to store. */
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

  /** Reads {@link #lines}. */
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
