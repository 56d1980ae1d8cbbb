package io.balsa.engine.membership;

import io.balsa.data.MalformedException;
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
public final class Acquaintances {
  private static final String DIRECTORY = "directory";
  private static final String RUN = "run";
  private static final String FOUNDER = "founder";
  private static final String MET = "met";
  // Processes that this member's log does not know yet count too.
  private static final int MET_MAX = 4 * Changes.MEMBERS_MAX;

  /** The last run of a member that this one has heard. */
  record Met(long directory, long start, long run) {}

  private long directory;
  private long starts;
  private final List<Long> runs = new ArrayList<>();
  private final SortedMap<Long, Long> founders = new TreeMap<>();
  private final SortedMap<Long, Met> met = new TreeMap<>();

  /** Knows nothing, not even its own directory. */
  public Acquaintances() {}

  /** Counts a start. The result must be durable before a peer hears of it. */
  public void start(Standing self, RandomGenerator random) {
    if (directory == 0) {
      directory = random.nextLong() | 1;
      if (self.isFounder()) {
        founders.put(self.memberId(), directory);
      }
    }
    starts++;
    runs.add(0, random.nextLong());
    if (runs.size() > Provenance.RUNS_MAX) {
      runs.remove(Provenance.RUNS_MAX);
    }
  }

  Provenance provenance(boolean hasHistory) {
    return new Provenance(directory, starts, runs, founders, hasHistory);
  }

  /** The members whose directory is known. */
  Set<Long> members() {
    Set<Long> members = new TreeSet<>(founders.keySet());
    members.addAll(met.keySet());
    return members;
  }

  Optional<Met> met(long member) {
    return Optional.ofNullable(met.get(member));
  }

  boolean isFounder(long member) {
    return founders.containsKey(member);
  }

  /** Whether another directory is known to have this member's id. */
  boolean contradicts(long member, long claimed) {
    Long known =
        met.containsKey(member) ? (Long) met.get(member).directory() : founders.get(member);
    return known != null && known != claimed;
  }

  /** Remembers a process that is heard; returns whether anything was new. */
  boolean meet(long member, Provenance of) {
    int foundersBefore = founders.size();
    of.founders()
        .forEach(
            (founder, its) -> {
              if (founders.size() < Provenance.FOUNDERS_MAX) {
                founders.putIfAbsent(founder, its);
              }
            });
    boolean isNew = false;
    if (of.isKnown() && (met.containsKey(member) || met.size() < MET_MAX)) {
      Met now = new Met(of.directory(), of.starts(), of.run());
      isNew = !now.equals(met.put(member, now));
    }
    return isNew || founders.size() > foundersBefore;
  }

  /** Forgets removed members, but never a founder: they tell this history from another. */
  void forget(Set<Long> removed) {
    met.keySet().removeIf(removed::contains);
  }

  /** What to store. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(NoteLine.write(DIRECTORY, directory, starts));
    runs.forEach(run -> lines.add(NoteLine.write(RUN, run)));
    founders.forEach((member, its) -> lines.add(NoteLine.write(FOUNDER, member, its)));
    met.forEach(
        (member, last) ->
            lines.add(NoteLine.write(MET, member, last.directory(), last.start(), last.run())));
    return lines;
  }

  /** Reads {@link #lines}. */
  public static Acquaintances parse(List<String> lines) throws MalformedException {
    Acquaintances known = new Acquaintances();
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
        known.met.put(line.number(0), new Met(line.number(1), line.number(2), line.number(3)));
      } else {
        throw NoteLine.unknown(text);
      }
    }
    return known;
  }
}
