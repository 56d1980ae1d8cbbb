package io.balsa.engine.replica.state;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The newest hash checks of the log, with what the members have reported. No part of the replicated
 * state: they are kept beside it so that a start can judge the log that it has replayed.
 */
public final class HashRounds {
  private static final int ROUNDS_MAX = 16;

  /**
   * One check.
   *
   * @param hash of the state at that entry, as this process has computed it
   * @param reports by member; this member's may be of an earlier process
   */
  public record Round(long index, long hash, Map<Long, Long> reports) {}

  private final Deque<Round> rounds = new ArrayDeque<>();

  void begin(long index, long hash) {
    if (rounds.size() == ROUNDS_MAX) {
      rounds.remove();
    }
    rounds.add(new Round(index, hash, new TreeMap<>()));
  }

  void report(long index, long member, long hash) {
    Round round = at(index);
    if (round != null) {
      round.reports().put(member, hash);
    }
  }

  /** The check in this entry; null if it is not kept. */
  public Round at(long index) {
    return rounds.stream().filter(round -> round.index() == index).findFirst().orElse(null);
  }

  /** Null for none. */
  public Round newest() {
    return rounds.peekLast();
  }

  /** The oldest first. */
  public List<Round> all() {
    return List.copyOf(rounds);
  }
}
