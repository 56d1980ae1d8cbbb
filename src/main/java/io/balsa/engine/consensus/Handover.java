package io.balsa.engine.consensus;

import io.balsa.data.LeaderPriority;
import io.balsa.data.Text;
import io.balsa.engine.PeerSignal;
import io.balsa.raft.RawNode;
import io.balsa.raft.Status;
import io.balsa.raft.message.Message;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.slf4j.Logger;

/**
 * Decides when a leader hands leadership over, and begins every handover. {@link Successors} ranks
 * the voters.
 *
 * <p>A leader that is unfit (its disk is full or stalled, or its state has diverged) offers
 * leadership to the other voters in turn. A voter that is unfit too ignores the offer. If all of
 * them do, leadership stays, and the offers start again after a pause.
 *
 * <p>A leader that is fit hands over to a voter of higher priority, unless an operator has made it
 * the leader a short time ago. It learns that from its predecessor, by a {@link
 * PeerSignal.LeaderMoved}.
 */
final class Handover {
  private static final long PAUSE_ELECTION_TIMEOUTS = 10;
  private static final long HOLD_ELECTION_TIMEOUTS = 300;

  private final long self;
  private final long electionTicks;
  private final RawNode node;
  private final Priorities priorities;
  private final HandoverBackoff backoff;
  private final Successors successors;
  private final Consumer<Message> toPeers;
  private final Logger logger;
  private long ticks;
  private boolean isStopping;
  // The last index of the log, and the time, when this leader began to hand over for its stop.
  private long lastIndexAtStop = -1;
  private long stopBegunAt;
  // Members already offered leadership because this member is unfit.
  private final Set<Long> offered = new TreeSet<>();
  private long offeredAt;
  // Members chosen as successors in this term. None has taken over, or there would be a new term.
  private final Set<Long> chosen = new TreeSet<>();
  private long chosenTerm;
  // Offered leadership for its priority, while the outcome is open.
  private long favourite = Message.NOBODY;
  // The leader from which an operator moved leadership here, while that holds.
  private long movedFrom = Message.NOBODY;
  private long movedTerm; // In which this member leads because of it.
  private long movedAt;

  /**
   * No offers yet.
   *
   * @param isActive whether a message from the member came within an election timeout
   * @param isFull whether the member has reported its disk full
   */
  Handover(
      RaftLoopOptions options,
      RawNode node,
      Priorities priorities,
      LongPredicate isActive,
      LongPredicate isFull,
      Consumer<Message> toPeers,
      Logger logger) {
    this.self = options.memberId();
    this.electionTicks = options.electionTicks();
    this.node = node;
    this.priorities = priorities;
    this.backoff = new HandoverBackoff(options.electionTicks());
    this.successors = new Successors(options, priorities, backoff, isActive, isFull);
    this.toPeers = toPeers;
    this.logger = logger;
  }

  /** A tick has passed; {@link #consider} must follow. */
  void tick() {
    ticks++;
    long leader = node.leader();
    backoff.tick(leader, priorities.of(leader));
    successors.tick(node);
    if (favourite != Message.NOBODY
        && node.status().transferee() != favourite
        && leader != Message.NOBODY) {
      if (leader != favourite) {
        backoff.failed(favourite);
        successors.forget(favourite);
        logger.warn(
            "leadership transfer failed, backing off to={} heartbeats={}",
            hex(favourite),
            backoff.ticks(favourite));
      }
      favourite = Message.NOBODY;
    }
  }

  /**
   * Begins a handover if this member leads and should not.
   *
   * @param unfit why this member is no good as a leader; null if it is fit
   */
  void consider(String unfit) {
    if (!node.isLeader() || unfit == null) {
      offered.clear();
    }
    if (!node.isLeader() || (unfit == null && !successors.areTracked()) || isUnderWay()) {
      return;
    }
    if (unfit != null) {
      offerToNext(unfit);
    } else if (!isHeld()) {
      long target = successors.favourite();
      if (target != Message.NOBODY) {
        begin(target, "a voter has a higher priority", logger::info);
        favourite = target;
      }
    }
  }

  /** Whether this member leads, and is handing leadership over. */
  boolean isUnderWay() {
    return node.status().transferee() != Message.NOBODY;
  }

  // ---- An unfit leader

  private void offerToNext(String reason) {
    // Each offer that is ignored holds up proposals.
    long target =
        successors.best(node.status(), id -> successors.isUnfit(id) || offered.contains(id));
    if (target != Message.NOBODY) {
      offered.add(target);
      offeredAt = ticks;
      begin(target, reason, logger::warn);
    } else if (ticks - offeredAt >= PAUSE_ELECTION_TIMEOUTS * electionTicks) {
      offered.clear();
    }
  }

  /** Withdraws an offer that was made because this member was unfit. */
  void withdraw() {
    if (!offered.isEmpty() && isUnderWay()) {
      node.transferLeader(self);
    }
  }

  // ---- Shutdown and removal

  /** From now on, a handover without a target is for this member's shutdown. */
  void stopping() {
    isStopping = true;
    priorities.stopping();
  }

  /**
   * Whether this member should delay its stop. A leader stays until its successor has committed an
   * entry, for at most an election timeout. So its vote and its log count in the change of leader,
   * and its closing connections do not keep the others busy while clients wait.
   */
  boolean delaysStop() {
    return isUnderWay()
        || (!node.isLeader()
            && node.commit() <= lastIndexAtStop
            && ticks - stopBegunAt < electionTicks);
  }

  private void beginForStop(long target) {
    if (node.isLeader()) {
      lastIndexAtStop = node.last().index();
      stopBegunAt = ticks;
    }
    begin(target, "stopping", logger::info);
  }

  /**
   * Hands over because this leader is to be removed or demoted; false if no voter can take over.
   */
  boolean beforeRemoval() {
    long target = successor();
    if (target != Message.NOBODY) {
      priorities.beingRemoved();
      begin(target, "being removed", logger::info);
    }
    return target != Message.NOBODY;
  }

  /**
   * The voter to hand over to when any will do, or {@link Message#NOBODY}. An unfit one ignores the
   * offer, so a request that is repeated goes to the next.
   */
  private long successor() {
    Status status = node.status();
    if (status.transferee() != Message.NOBODY) {
      return status.transferee();
    }
    if (chosenTerm != status.term()
        || successors.best(status, chosen::contains) == Message.NOBODY) {
      chosen.clear();
      chosenTerm = status.term();
    }
    long target = successors.best(status, chosen::contains);
    chosen.add(target);
    return target;
  }

  // ---- Operators

  /**
   * An operator, or this member's shutdown, asks for a handover.
   *
   * @param member {@link Message#NOBODY} for the best voter
   */
  void request(long member) {
    if (member == Message.NOBODY && isStopping) {
      beginForStop(successor());
    } else if (isStopping && node.isLeader() && member != self) {
      beginForStop(member);
    } else if (member == Message.NOBODY) {
      move(successor());
    } else if (!node.isLeader() || member == self) {
      favourite = Message.NOBODY;
      node.transferLeader(member); // A follower forwards it; the leader ends a handover under way.
    } else if (mustNotLead(member)) { // The member that was asked may not know the priority.
      logger.warn("leadership transfer refused: the leader priority is 0 to={}", hex(member));
    } else {
      move(member);
    }
  }

  private void move(long target) {
    if (node.status().isVoter(target)) {
      if (priorities.areInUse()) {
        toPeers.accept(new Message.Signal(self, target, node.term(), new PeerSignal.LeaderMoved()));
      }
      begin(target, "requested by an operator", logger::info);
    }
  }

  private boolean mustNotLead(long member) {
    return priorities.of(member) == LeaderPriority.NEVER;
  }

  /** An operator moves leadership to this member, from the leader of {@code term}. */
  void movedHere(long leader, long term) {
    movedFrom = leader;
    movedTerm = term + 1;
    movedAt = ticks;
  }

  /** This member has won an election. */
  void elected() {
    if (ticks - movedAt > 2 * electionTicks) {
      movedFrom = Message.NOBODY; // The move has failed, and this is another election.
    }
  }

  private boolean isHeld() {
    return movedFrom != Message.NOBODY
        && node.term() == movedTerm
        && ticks - movedAt < HOLD_ELECTION_TIMEOUTS * electionTicks
        && !mustNotLead(self);
  }

  /** The process of another member has ended. */
  void gone(long member) {
    successors.forget(member);
    if (member == movedFrom) {
      movedFrom = Message.NOBODY; // Leadership was moved away for this restart.
    }
  }

  private void begin(long target, String reason, Consumer<String> log) {
    if (target == Message.NOBODY || target == node.status().transferee()) {
      return;
    }
    favourite = Message.NOBODY;
    log.accept(
        Text.format(
            "%s, transferring leadership to=%x priority=%d ownPriority=%d",
            reason, target, priorities.of(target), priorities.of(self)));
    node.transferLeader(target);
  }

  private static String hex(long id) {
    return Long.toHexString(id);
  }
}
