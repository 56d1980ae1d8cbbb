package io.balsa.engine.consensus;

import io.balsa.data.LeaderPriority;
import io.balsa.data.Quorum;
import io.balsa.engine.PeerSignal;
import io.balsa.engine.PeerSignal.Readiness;
import io.balsa.raft.RawNode;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.Message;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Knows the leader priority of each voter and whether it is ready to lead, and reports this
 * member's to the others.
 *
 * <p>A report is a {@link PeerSignal.Priority}. Reports are repeated and expire, so nothing is
 * stored, and a voter without one has the default priority. A member reports only while it knows of
 * a priority other than the default: a cluster without priorities sends nothing.
 */
final class Priorities {
  private static final int EXPIRY_ELECTION_TIMEOUTS = 2;
  private static final int REMOVAL_ELECTION_TIMEOUTS = 10;

  private record Report(int priority, Readiness readiness, long term) {}

  private record Received(Report report, long at) {}

  private final long self;
  private final int own;
  private final int electionTicks;
  private final RawNode node;
  private final Consumer<Message> toPeers;
  private final Map<Long, Received> received = new TreeMap<>();
  private final Activity probed;
  private final Lag applying;
  private Report sent;
  private long sentAt;
  private long leavingUntil;
  private long ticks;

  Priorities(RaftLoopOptions options, RawNode node, Consumer<Message> toPeers) {
    this.self = options.memberId();
    this.own = options.leaderPriority();
    this.electionTicks = options.electionTicks();
    this.node = node;
    this.toPeers = toPeers;
    this.probed = new Activity(self, electionTicks);
    this.applying = new Lag(electionTicks);
  }

  // ---- What is known

  /** Whether this member, or a voter that runs, has a priority other than the default. */
  boolean areInUse() {
    for (Received each : received.values()) {
      if (each.report().priority() != LeaderPriority.DEFAULT) {
        return true;
      }
    }
    return own != LeaderPriority.DEFAULT;
  }

  /** The priority of a member. */
  int of(long member) {
    if (member == self) {
      return own;
    }
    return hasReported(member) ? report(member).priority() : LeaderPriority.DEFAULT;
  }

  /** The priorities of this member and of those that have reported. */
  SortedMap<Long, Integer> known() {
    SortedMap<Long, Integer> known = new TreeMap<>();
    received.forEach((member, each) -> known.put(member, each.report().priority()));
    known.put(self, own);
    return known;
  }

  /** False for a voter that is down or cut off. */
  boolean hasReported(long member) {
    return received.containsKey(member);
  }

  /** Whether the member has reported that it should not lead. */
  boolean isUnfit(long member) {
    return hasReported(member) && report(member).readiness() == Readiness.UNFIT;
  }

  /** Whether the member has reported in this term that it can take over, or does not report. */
  boolean isReady(long member) {
    return !hasReported(member)
        || (report(member).readiness() == Readiness.READY && report(member).term() == node.term());
  }

  private Report report(long member) {
    return received.get(member).report();
  }

  /** Takes the message if it is a report, or the answer to a probe. */
  boolean take(Message message) {
    if (message instanceof Message.Signal signal
        && signal.content() instanceof PeerSignal.Priority said) {
      Report report = new Report(said.priority(), said.readiness(), signal.term());
      received.put(signal.from(), new Received(report, ticks));
      return true;
    }
    if (message instanceof Message.VoteResponse answer
        && answer.preVote()
        && answer.rejected()
        && (isFollowing() || answer.term() <= node.term())
        && areInUse()) {
      // The core must not count a late one against a campaign, and needs no rejections of this
      // term.
      probed.heard(answer.from());
      return true;
    }
    return false;
  }

  // ---- This member's report

  /**
   * A tick has passed.
   *
   * @param isUnfit whether this member's disk or state is no good for a leader
   */
  void tick(boolean isUnfit) {
    ticks++;
    probed.tick();
    received
        .values()
        .removeIf(each -> ticks - each.at() > EXPIRY_ELECTION_TIMEOUTS * electionTicks);
    boolean hasApplied = applying.keepsUp(node.applied(), node.commit());
    if (!areInUse()) {
      return;
    }
    if (isUnfit || ticks < leavingUntil) {
      send(Readiness.UNFIT);
    } else {
      send(hasApplied && reachesQuorum() ? Readiness.READY : Readiness.BEHIND);
    }
  }

  /** This member has begun to stop. */
  void stopping() {
    leavingUntil = Long.MAX_VALUE;
    if (areInUse()) {
      send(Readiness.UNFIT); // There may be no further tick.
    }
  }

  /** This leader hands over to be removed, so its successor must not hand back. */
  void beingRemoved() {
    leavingUntil = Math.max(leavingUntil, ticks + REMOVAL_ELECTION_TIMEOUTS * electionTicks);
  }

  /** Sends a report that has changed at once, and repeats it twice in an election timeout. */
  private void send(Readiness readiness) {
    Report report = new Report(own, readiness, node.term());
    if (report.equals(sent) && ticks - sentAt < electionTicks / 2) {
      return;
    }
    ConfState members = node.status().configuration();
    if (!members.voters().contains(self)) {
      return;
    }
    sent = report;
    sentAt = ticks;
    PeerSignal signal = new PeerSignal.Priority(own, readiness);
    Stream.concat(members.voters().stream(), members.learners().stream())
        .filter(member -> member != self)
        .map(to -> new Message.Signal(self, to, node.term(), signal))
        .forEach(toPeers);
    probe(members.voters());
  }

  /**
   * Finds out which voters would answer a vote request: a follower otherwise hears only its leader.
   * The probe is a pre-vote request for a past term. It changes nothing.
   */
  private void probe(List<Long> voters) {
    if (isFollowing()
        && Quorum.sizeOf(voters.size()) > 2) { // Otherwise this member and its leader are one.
      for (long voter : voters) {
        if (voter != self && voter != node.leader()) {
          toPeers.accept(
              new Message.VoteRequest(self, voter, node.term() - 1, EntryId.ZERO, true, false));
        }
      }
    }
  }

  private boolean reachesQuorum() {
    if (!isFollowing()) {
      return node.isLeader();
    }
    List<Long> voters = node.status().configuration().voters();
    long reached =
        voters.stream().filter(voter -> voter == node.leader() || probed.isActive(voter)).count();
    return reached >= Quorum.sizeOf(voters.size());
  }

  private boolean isFollowing() {
    return node.leader() != Message.NOBODY && !node.isLeader();
  }
}
