package io.balsa.engine.consensus;

import io.balsa.data.LeaderPriority;
import io.balsa.raft.RawNode;
import io.balsa.raft.Status;
import io.balsa.raft.message.Message;
import io.balsa.raft.tracker.Progress;
import io.balsa.raft.tracker.ProgressState;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * Ranks the voters that could succeed this leader, by health, priority and log. A voter is healthy
 * while it responds, keeps up with the log and reports that it is ready. Health is tracked only if
 * priorities are in use; without them the longest log decides.
 */
final class Successors {
  private static final long UNHEALTHY = -1;

  /** A voter in the present term. */
  private static final class Voter {
    private final Lag lag;
    private long healthyTicks = UNHEALTHY;

    Voter(Lag lag) {
      this.lag = lag;
    }
  }

  private final long self;
  private final int electionTicks;
  private final Priorities priorities;
  private final HandoverBackoff backoff;
  private final LongPredicate isActive;
  private final LongPredicate isFull;
  private final Map<Long, Voter> voters = new TreeMap<>();
  private long term;

  /**
   * Nothing is known yet.
   *
   * @param isActive whether a message from the member came within an election timeout
   * @param isFull whether the member has reported its disk full
   */
  Successors(
      RaftLoopOptions options,
      Priorities priorities,
      HandoverBackoff backoff,
      LongPredicate isActive,
      LongPredicate isFull) {
    this.self = options.memberId();
    this.electionTicks = options.electionTicks();
    this.priorities = priorities;
    this.backoff = backoff;
    this.isActive = isActive;
    this.isFull = isFull;
  }

  void tick(RawNode node) {
    boolean tracks = node.isLeader() && priorities.areInUse();
    if (!tracks || node.term() != term) {
      voters.clear();
      term = node.term();
    }
    if (!tracks) {
      return;
    }
    Status status = node.status();
    voters.keySet().retainAll(status.configuration().voters());
    for (long id : status.configuration().voters()) {
      if (id != self) {
        Voter voter = voters.computeIfAbsent(id, any -> new Voter(new Lag(electionTicks / 2)));
        Progress progress = status.progress().get(id);
        boolean isHealthy =
            voter.lag.keepsUp(progress.match(), node.lastIndex())
                && progress.state() == ProgressState.REPLICATE
                && isActive.test(id)
                && !isUnfit(id)
                && priorities.isReady(id);
        voter.healthyTicks = isHealthy ? voter.healthyTicks + 1 : UNHEALTHY;
      }
    }
  }

  /** Whether the health of any voter is known; otherwise there is no {@link #favourite}. */
  boolean areTracked() {
    return !voters.isEmpty();
  }

  /** The member must prove its health anew. */
  void forget(long member) {
    voters.remove(member);
  }

  /** Whether the member is known to be no good as a leader. */
  boolean isUnfit(long member) {
    return isFull.test(member) || priorities.isUnfit(member);
  }

  /**
   * The voter that should lead instead of this member now, or {@link Message#NOBODY}: of those with
   * a higher priority that have been healthy for long enough, the highest.
   */
  long favourite() {
    return voters.keySet().stream()
        .filter(id -> priorities.of(id) > priorities.of(self) && isHealthy(id))
        // One that is due soon is worth the wait: it saves a second handover.
        .filter(id -> ticksToWait(id) <= (mustNotLead() ? 0 : backoff.ticksMin()))
        .max(Comparator.<Long>comparingInt(priorities::of).thenComparing(id -> -ticksToWait(id)))
        .filter(id -> ticksToWait(id) <= 0)
        .orElse(Message.NOBODY);
  }

  private long ticksToWait(long member) {
    // Without a report, the member may be one that must not lead either.
    boolean atOnce = mustNotLead() && priorities.hasReported(member) && !backoff.hasFailed(member);
    return atOnce ? 0 : backoff.ticks(member) - voters.get(member).healthyTicks;
  }

  private boolean mustNotLead() {
    return priorities.of(self) == LeaderPriority.NEVER;
  }

  /**
   * The best active voter when leadership must move, or {@link Message#NOBODY}. Health comes before
   * priority, because a handover that fails leaves the cluster without a working leader.
   */
  long best(Status leader, LongPredicate isExcepted) {
    return leader.progress().keySet().stream()
        .filter(id -> id != self && leader.configuration().voters().contains(id))
        .filter(id -> isActive.test(id) && !isExcepted.test(id))
        .max(
            Comparator.<Long, Boolean>comparing(id -> !priorities.isUnfit(id))
                .thenComparingInt(id -> isHealthy(id) ? priorities.of(id) : -1)
                .thenComparingLong(id -> leader.progress().get(id).match())
                .thenComparingInt(priorities::of))
        .orElse(Message.NOBODY);
  }

  private boolean isHealthy(long member) {
    return voters.containsKey(member) && voters.get(member).healthyTicks != UNHEALTHY;
  }
}
