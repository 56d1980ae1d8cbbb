package io.balsa.engine.consensus;

import io.balsa.raft.Status;
import io.balsa.raft.message.Message;
import io.balsa.raft.tracker.Progress;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/**
 * Chooses the voter that a leader hands leadership to.
 *
 * <p>A leader that is unfit (its disk is full or stalled, or its state has diverged) offers
 * leadership to the other voters in turn. A voter that is unfit too ignores the offer. If all of
 * them do, leadership stays, and the offers start again after a pause.
 */
final class Handover {
  private static final long PAUSE_ELECTION_TIMEOUTS = 10;

  private final long self;
  private final long pauseTicks;
  private final LongPredicate isActive;
  // Members already offered leadership because this member is unfit.
  private final Set<Long> offered = new TreeSet<>();
  private long offeredAt;
  // Members chosen as successors in this term. None has taken over, or there would be a new term.
  private final Set<Long> chosen = new TreeSet<>();
  private long chosenTerm;

  /**
   * No offers yet.
   *
   * @param isActive whether a message from the member came within an election timeout
   */
  Handover(long self, int electionTicks, LongPredicate isActive) {
    this.self = self;
    this.pauseTicks = PAUSE_ELECTION_TIMEOUTS * electionTicks;
    this.isActive = isActive;
  }

  /**
   * The voter to offer leadership to now, or {@link Message#NOBODY}.
   *
   * @param isUnfit whether a member is known to ignore offers, each of which holds up proposals
   */
  long next(Status leader, long ticks, LongPredicate isUnfit) {
    long target = furthestVoter(leader, isUnfit.or(offered::contains));
    if (target != Message.NOBODY) {
      offered.add(target);
      offeredAt = ticks;
    } else if (ticks - offeredAt >= pauseTicks) {
      offered.clear();
    }
    return target;
  }

  /** Whether leadership was offered and neither taken nor kept for good. */
  boolean isUnderWay() {
    return !offered.isEmpty();
  }

  /** This member is fit again, or does not lead any more. */
  void end() {
    offered.clear();
  }

  /**
   * The voter to hand over to when any will do, or {@link Message#NOBODY}. An unfit one ignores the
   * offer, so a request that is repeated goes to the next.
   */
  long successor(Status leader) {
    if (leader.transferee() != Message.NOBODY) {
      return leader.transferee();
    }
    if (chosenTerm != leader.term() || furthestVoter(leader, chosen::contains) == Message.NOBODY) {
      chosen.clear();
      chosenTerm = leader.term();
    }
    long target = furthestVoter(leader, chosen::contains);
    chosen.add(target);
    return target;
  }

  /** The active voter with the longest log, without this member and those excepted. */
  private long furthestVoter(Status leader, LongPredicate isExcepted) {
    long furthest = Message.NOBODY;
    long match = -1;
    for (Map.Entry<Long, Progress> peer : leader.progress().entrySet()) {
      long id = peer.getKey();
      if (id != self
          && !isExcepted.test(id)
          && leader.configuration().voters().contains(id)
          && isActive.test(id)
          && peer.getValue().match() > match) {
        furthest = id;
        match = peer.getValue().match();
      }
    }
    return furthest;
  }
}
