package io.balsa.engine.consensus;

import io.balsa.raft.RawNode;
import io.balsa.raft.message.Message;
import java.util.Comparator;
import java.util.List;

/**
 * Decides when a member campaigns without waiting for an election timeout: at its start, when the
 * process of the leader has ended, and, if priorities are in use, when the leader is silent.
 *
 * <p>The voters take turns, the highest priority first, so that they do not split their votes. The
 * turns repeat, because a candidate may have asked before the others knew or ran, or may lack
 * entries: until there is a leader, and after the end of one for an election timeout. If a leader
 * runs, members that hear from it refuse their pre-votes. Times are in ticks.
 */
final class Succession {
  private static final long TURN_TICKS = 2;

  private final long self;
  private final int electionTicks;
  private final Priorities priorities;
  private long since; // The start of the turns.
  private long until = Long.MAX_VALUE;
  private long leader = Message.NOBODY; // The one that is gone.
  private long term;

  /**
   * The turns at the start of a member.
   *
   * @param term in which it starts
   */
  Succession(long self, int electionTicks, Priorities priorities, long term) {
    this.self = self;
    this.electionTicks = electionTicks;
    this.priorities = priorities;
    this.term = term;
  }

  void begin(long gone, long ofTerm, long now) {
    leader = gone;
    term = ofTerm;
    since = now;
    until = now + electionTicks;
  }

  /** Continues the turns until the term ends or has a leader: this member has let one pass. */
  void prolong(long ofTerm) {
    term = ofTerm;
    until = Long.MAX_VALUE;
  }

  /** To be called at each tick: whether this member should campaign now. */
  boolean isTurn(RawNode node, long now) {
    if (node.term() != term || node.leader() != Message.NOBODY) {
      until = 0;
    }
    if (now > until) {
      return false;
    }
    List<Long> candidates =
        node.status().configuration().voters().stream()
            .filter(voter -> voter != leader)
            .sorted(
                Comparator.<Long>comparingInt(voter -> -priorities.of(voter))
                    .thenComparingLong(voter -> voter))
            .toList();
    int turn = candidates.indexOf(self);
    return turn >= 0 && (now - since - 1) % (TURN_TICKS * candidates.size()) == TURN_TICKS * turn;
  }
}
