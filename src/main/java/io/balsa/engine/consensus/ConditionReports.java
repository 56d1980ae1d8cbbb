package io.balsa.engine.consensus;

import io.balsa.engine.PeerSignal.Condition;
import io.balsa.engine.RaftInput;
import io.balsa.raft.RawNode;
import io.balsa.raft.message.Message;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Sends this member's health report to the leader, and collects the reports of other members. A
 * report is a {@link Condition}, which says for example that the member is stopping or that its
 * disk hangs.
 *
 * <p>Reports are repeated periodically and otherwise expire, so nothing is persisted. A member with
 * nothing to report sends nothing.
 */
final class ConditionReports {
  /** A signal expires unless it is repeated within this many election timeouts. */
  static final int EXPIRY_ELECTION_TIMEOUTS = 3;

  // The voter timeout in manual mode, in election timeouts. This is the ratio of their defaults.
  private static final int VOTER_TIMEOUT_ELECTIONS = 30;
  private static final Condition EXITED = new Condition("", false, false, true);
  private static final long NEVER = Long.MAX_VALUE;

  private record Received(Condition condition, long at) {}

  private final long self;
  private final int electionTicks;
  private final RawNode node;
  private final Consumer<Message> toPeers;
  private final Runnable onChange;
  private final Map<Long, Received> received = new TreeMap<>();
  // The members that have exited since a leader was last known.
  private final Set<Long> exited = new TreeSet<>();
  private RaftInput.Managed managed; // Null in manual mode.
  private boolean isStopping;
  // The tick of the oldest probe to which the disk writer has not responded.
  private long diskProbedAt = NEVER;
  private long stalledTicks;
  private Condition own = Condition.PLAIN;
  private Condition sent = Condition.PLAIN;
  private long sentAt;
  private long ticks;

  /**
   * Creates an instance without reports.
   *
   * @param onChange runs when {@link #all} has changed
   */
  ConditionReports(
      RaftLoopOptions options, RawNode node, Consumer<Message> toPeers, Runnable onChange) {
    this.self = options.memberId();
    this.electionTicks = options.electionTicks();
    this.node = node;
    this.toPeers = toPeers;
    this.onChange = onChange;
  }

  // ---- This member

  void managed(RaftInput.Managed settings) {
    managed = settings;
    update();
  }

  /** Returns the voter timeout, which is how long a voter may be impaired. */
  long voterTimeoutTicks() {
    return managed == null
        ? (long) VOTER_TIMEOUT_ELECTIONS * electionTicks
        : Math.round(managed.voterTimeoutElections() * electionTicks);
  }

  void stopping() {
    isStopping = managed != null;
    update();
  }

  /**
   * Records that statistics were requested from the disk writer. This probe reveals a hung disk
   * even in an idle cluster.
   */
  void diskProbed() {
    diskProbedAt = Math.min(diskProbedAt, ticks);
  }

  void diskResponded() {
    diskProbedAt = NEVER;
  }

  /**
   * Advances time by one tick, expires old reports, and repeats this member's report if it is due.
   *
   * @param storingTicks how long the disk has worked on its current write
   */
  void tick(long storingTicks) {
    ticks++;
    stalledTicks = Math.max(storingTicks, ticks - diskProbedAt);
    long oldest = ticks - (long) EXPIRY_ELECTION_TIMEOUTS * electionTicks;
    if (received.values().removeIf(each -> each.at() < oldest)) {
      onChange.run();
    }
    if (!exited.isEmpty()) {
      forgetExits();
    }
    update();
    if (!own.equals(Condition.PLAIN) && ticks - sentAt >= electionTicks) {
      send();
    }
  }

  /**
   * Forgets the recorded exits once there is a leader, because the log then records the stops. They
   * would otherwise go stale, since a restarted learner sends messages only to the leader.
   */
  private void forgetExits() {
    if (node.leader() != Message.NOBODY && !exited.contains(node.leader())) {
      exited.clear();
      onChange.run();
    } else if (ticks % electionTicks == 0) {
      exited.removeIf(id -> !isMember(id));
    }
  }

  private boolean isMember(long id) {
    return node.status().isVoter(id) || node.status().configuration().learners().contains(id);
  }

  /**
   * Reports to a new leader immediately, because it may promote a member before the next periodic
   * report.
   */
  void leaderChanged() {
    if (!own.equals(Condition.PLAIN)) {
      send();
    }
  }

  private void update() {
    long limit = voterTimeoutTicks() / 3;
    own =
        managed == null
            ? new Condition("", stalledTicks >= limit, false, false)
            : new Condition(managed.node(), stalledTicks >= limit, ticks < limit, isStopping);
    if (!own.equals(sent)) {
      send();
      onChange.run();
    }
  }

  private void send() {
    sent = own;
    sentAt = ticks;
    if (node.leader() != Message.NOBODY) {
      sendTo(node.leader());
    } else if (isStopping) {
      node.status().configuration().voters().forEach(this::sendTo);
    }
  }

  private void sendTo(long member) {
    if (member != self) {
      toPeers.accept(new Message.Signal(self, member, node.term(), own));
    }
  }

  // ---- Other members

  /** Inspects every message from a peer. Consumes it and returns true if it is a report. */
  boolean take(Message message) {
    if (!exited.isEmpty() && exited.remove(message.from())) {
      onChange.run();
    }
    if (message instanceof Message.Signal signal
        && signal.content() instanceof Condition reported) {
      if (!reported.equals(of(signal.from()))) {
        onChange.run();
      }
      received.put(signal.from(), new Received(reported, ticks));
      return true;
    }
    return false;
  }

  /** Records that another member's process has exited. */
  void memberExited(long member) {
    received.remove(member);
    exited.add(member);
    onChange.run();
  }

  /** Returns the condition of any member, including this member. */
  Condition of(long member) {
    if (member == self) {
      return own;
    }
    Received report = received.get(member);
    return report == null ? Condition.PLAIN : report.condition();
  }

  /** Returns all conditions other than {@link Condition#PLAIN}, keyed by member id. */
  Map<Long, Condition> all() {
    Map<Long, Condition> all = new TreeMap<>();
    received.forEach((member, each) -> all.put(member, each.condition()));
    exited.forEach(member -> all.put(member, EXITED));
    all.put(self, own);
    all.values().removeIf(Condition.PLAIN::equals);
    return all;
  }
}
