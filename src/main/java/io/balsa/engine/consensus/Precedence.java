package io.balsa.engine.consensus;

import io.balsa.raft.RawNode;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.Message;
import java.util.Map;
import java.util.TreeMap;

/**
 * Lets voters of higher priority go first in an election: this member ignores the pre-votes that it
 * is granted while one of them may win. For the core that is a lost message, so safety is not
 * concerned. Availability is, so a voter is passed over at once if its log is older than this
 * member's, and otherwise after a deadline.
 *
 * <p>With {@code --pre-vote=false}, only voters with priority 0 delay their candidacy.
 */
final class Precedence {
  // The preferred voter's own election timeout may last this long.
  private static final int WAIT_ELECTION_TIMEOUTS = 2;

  private final long self;
  private final int electionTicks;
  private final RawNode node;
  private final Priorities priorities;
  // Since a leader was last known: when each voter first took part, and where its log ends.
  private final Map<Long, Long> heardAt = new TreeMap<>();
  private final Map<Long, EntryId> logs = new TreeMap<>();
  private long lastLeader = Message.NOBODY;
  private long lastLeaderAt;
  private long ticks;

  Precedence(RaftLoopOptions options, RawNode node, Priorities priorities) {
    this.self = options.memberId();
    this.electionTicks = options.electionTicks();
    this.node = node;
    this.priorities = priorities;
  }

  void tick() {
    ticks++;
    if (node.leader() != Message.NOBODY) {
      lastLeader = node.leader();
      lastLeaderAt = ticks;
      heardAt.clear();
      logs.clear();
    }
  }

  /** The leader, or the last one that was known; {@link Message#NOBODY} if there was none. */
  long lastLeader() {
    return lastLeader;
  }

  /** Notes a vote request, this member's or another's. */
  void requested(Message.VoteRequest request) {
    if (request.term() >= node.term()) { // Not a probe.
      heardAt.putIfAbsent(request.from(), ticks);
      logs.put(request.from(), request.last());
    }
  }

  /** Notes an answer; returns whether to ignore it for the sake of another voter. */
  boolean defers(Message.VoteResponse answer) {
    heardAt.putIfAbsent(answer.from(), ticks);
    return answer.preVote()
        && !answer.rejected()
        && node.leader() == Message.NOBODY
        && node.status().configuration().voters().stream().anyMatch(this::goesFirst);
  }

  private boolean goesFirst(long voter) {
    if (priorities.of(voter) <= priorities.of(self)
        || priorities.isUnfit(voter)
        || hasOlderLog(voter)) {
      return false;
    }
    Long heard = heardAt.get(voter);
    if (heard != null) {
      return ticks - heard < WAIT_ELECTION_TIMEOUTS * electionTicks;
    }
    // Its answer may be on the way. Or it was lost with the leader, so the wait is short.
    return voter != lastLeader
        && priorities.hasReported(voter)
        && ticks - lastLeaderAt <= electionTicks / 2;
  }

  private boolean hasOlderLog(long voter) {
    EntryId other = logs.get(voter);
    EntryId own = logs.get(self);
    return other != null
        && own != null
        && (other.term() == own.term() ? other.index() < own.index() : other.term() < own.term());
  }
}
