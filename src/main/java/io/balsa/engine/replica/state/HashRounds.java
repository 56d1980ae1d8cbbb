package io.balsa.engine.replica.state;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Remembers the most recent hash checks, in which the members compare their state hashes at one log
 * index to detect divergence.
 *
 * <p>A restarting member rebuilds its state from its log. The checks let it compare that state with
 * the hashes that were reported before the restart. They are not themselves part of the replicated
 * state.
 */
public final class HashRounds {
  private static final int ROUNDS_MAX = 16;

  /**
   * One hash check.
   *
   * @param hash the state hash at the check's index, as this process computed it
   * @param reports the reported hashes by member id. This member's report may predate its restart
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

  /** Returns the check at the given log index, or null if it is not retained. */
  public Round at(long index) {
    return rounds.stream().filter(round -> round.index() == index).findFirst().orElse(null);
  }

  /** Returns the most recent check, or null if there is none. */
  public Round newest() {
    return rounds.peekLast();
  }

  /** Returns the retained checks, oldest first. */
  public List<Round> all() {
    return List.copyOf(rounds);
  }
}
