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
 * Reports this member's {@link Condition}, and keeps the reports of others. Reports are repeated
 * and expire, so nothing is stored; a member with nothing to say sends nothing.
 */
final class ConditionReports {
  /** After so many election timeouts without a repetition, a signal no longer holds. */
  static final int EXPIRY_ELECTION_TIMEOUTS = 3;

  // In manual mode; the ratio of the two settings' defaults.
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
  private final Set<Long> exited = new TreeSet<>(); // Since there last was a leader.
  private RaftInput.Managed managed; // Null in manual mode.
  private boolean isStopping;
  private long diskProbedAt = NEVER; // The oldest question that the disk writer has not answered.
  private long stalledTicks;
  private Condition own = Condition.PLAIN;
  private Condition sent = Condition.PLAIN;
  private long sentAt;
  private long ticks;

  /**
   * Nothing is known yet.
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

  /** For how long a voter may fail to work. */
  long voterTimeoutTicks() {
    return managed == null
        ? (long) VOTER_TIMEOUT_ELECTIONS * electionTicks
        : Math.round(managed.voterTimeoutElections() * electionTicks);
  }

  void stopping() {
    isStopping = managed != null;
    update();
  }

  /** The disk writer was asked for its figures, which shows a hang in an idle cluster too. */
  void diskProbed() {
    diskProbedAt = Math.min(diskProbedAt, ticks);
  }

  void diskResponded() {
    diskProbedAt = NEVER;
  }

  /**
   * A tick has passed.
   *
   * @param storingTicks for how long the disk has worked on its present write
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
   * A learner that returns speaks only to the leader. While there is one, the log has the stops.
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

  /** A new leader may give a vote away at once, so it must not wait for the next repetition. */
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

  // ---- The others

  /** Sees each message from a peer, and takes it if it is a report. */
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

  /** The process of another member has ended. */
  void memberExited(long member) {
    received.remove(member);
    exited.add(member);
    onChange.run();
  }

  /** The condition of a member, which may be this one. */
  Condition of(long member) {
    if (member == self) {
      return own;
    }
    Received report = received.get(member);
    return report == null ? Condition.PLAIN : report.condition();
  }

  /** Those that are not {@link Condition#PLAIN}, by member. */
  Map<Long, Condition> all() {
    Map<Long, Condition> all = new TreeMap<>();
    received.forEach((member, each) -> all.put(member, each.condition()));
    exited.forEach(member -> all.put(member, EXITED));
    all.put(self, own);
    all.values().removeIf(Condition.PLAIN::equals);
    return all;
  }
}
