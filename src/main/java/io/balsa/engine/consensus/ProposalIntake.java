package io.balsa.engine.consensus;

import io.balsa.data.InvariantException;
import io.balsa.data.MalformedException;
import io.balsa.data.Refusal;
import io.balsa.engine.Envelope;
import io.balsa.engine.Outbox;
import io.balsa.engine.RaftInput;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.membership.ReplicationHealth;
import io.balsa.engine.membership.control.ChangeGuard;
import io.balsa.mvcc.command.Result;
import io.balsa.raft.ConfChangeRefusal;
import io.balsa.raft.ProposalDroppedException;
import io.balsa.raft.RawNode;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.Message;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Takes the proposals of this member and of others: gives them to the core if this member leads,
 * forwards them to the leader, or refuses them. A leader gives machines' commands to its replica.
 */
final class ProposalIntake {
  private static final long FORWARDED_BYTES_MAX = 128L << 10;
  private static final int SEEN_MAX = 4096;

  /** Identifies a forwarded message by its sender and its last proposal. */
  private record Seen(long from, long number, int hash) {}

  /** A configuration change that the core did not append. */
  private record NotAppended(Entry proposal, ConfChangeRefusal reason, String detail) {}

  private final long self;
  private final RawNode node;
  private final long uncommittedBytesMax;
  private final Handover handover;
  private final FullDisks disks;
  private final Activity activity;
  private final Outbox out;
  private final Consumer<Message> toPeers;
  private final Logger logger;
  private final List<NotAppended> notAppended = new ArrayList<>();
  private final Set<Seen> seen = new LinkedHashSet<>(); // The newest messages of one term.
  private long seenInTerm;

  ProposalIntake(
      RaftLoopOptions options,
      RawNode node,
      Handover handover,
      FullDisks disks,
      Activity activity,
      Outbox out,
      Consumer<Message> toPeers,
      Logger logger) {
    this.self = options.memberId();
    this.uncommittedBytesMax = options.memory().uncommittedBytes();
    this.disks = disks;
    this.node = node;
    this.handover = handover;
    this.activity = activity;
    this.out = out;
    this.toPeers = toPeers;
    this.logger = logger;
  }

  /** Takes proposals of this member for the leader of {@code term}. */
  void propose(long term, List<Entry> entries) {
    if (node.leader() == Message.NOBODY || node.term() != term) {
      refuse(self, entries, Refusal.NO_LEADER, "the leader has changed");
    } else if (node.isLeader()) {
      take(self, entries);
    } else {
      forward(term, entries);
    }
  }

  /** Sends proposals to the leader, in order, in messages that the transport can carry. */
  private void forward(long term, List<Entry> entries) {
    int from = 0;
    long bytes = 0;
    for (int i = 0; i <= entries.size(); i++) {
      long more = i < entries.size() ? entries.get(i).encodedBytes() : 0;
      if (i == entries.size() || (i > from && bytes + more > FORWARDED_BYTES_MAX)) {
        toPeers.accept(new Message.Propose(self, node.leader(), term, entries.subList(from, i)));
        from = i;
        bytes = 0;
      }
      bytes += more;
    }
  }

  /**
   * Takes proposals of another member. A member that no longer leads the term does not answer: it
   * may have taken the same message before, even in an earlier run. The sender learns from the log
   * what became of them.
   */
  void takeForwarded(Message.Propose message) {
    if (node.isLeader() && node.term() == message.term() && isNew(message)) {
      take(message.from(), message.entries());
    }
  }

  /**
   * Whether the message has not come before. The network may repeat it; refused once and taken
   * once, it would take effect after its client was told that it never will.
   */
  private boolean isNew(Message.Propose message) {
    if (seenInTerm != node.term()) {
      seenInTerm = node.term();
      seen.clear();
    }
    if (message.entries().isEmpty()) {
      return false;
    }
    Entry last = message.entries().get(message.entries().size() - 1);
    try {
      // The hash, because a member whose clock was set back may use a number again.
      if (!seen.add(new Seen(message.from(), Envelope.numberOf(last), last.data().hashCode()))) {
        return false;
      }
    } catch (MalformedException e) {
      return true; // The state machine reports it.
    }
    if (seen.size() > SEEN_MAX) {
      seen.remove(seen.iterator().next());
    }
    return true;
  }

  /** Gives the core what {@code origin} proposes, and tells it what was refused. */
  private void take(long origin, List<Entry> entries) {
    if (!entries.isEmpty() && Envelope.isSubmission(entries.get(0))) { // Never mixed with others.
      out.toReplica(new ReplicaInput.Submitted(node.term(), entries));
      return;
    }
    List<Entry> taken = withoutRefusedChanges(origin, withoutRefusedGrowth(origin, entries));
    if (taken.isEmpty()) {
      return;
    }
    try {
      node.propose(taken);
      disks.taken(bytes(taken));
    } catch (ProposalDroppedException e) {
      switch (e.reason()) {
        case UNCOMMITTED_LIMIT ->
            refuse(
                origin,
                taken,
                Refusal.TOO_MANY_REQUESTS,
                "the leader's uncommitted log has reached " + uncommittedBytesMax + " bytes");
        case NO_LEADER, TRANSFERRING, NOT_A_MEMBER, FORWARDING_DISABLED ->
            refuse(origin, taken, Refusal.NO_LEADER, "the leader is transferring leadership");
      }
    }
    for (NotAppended change : notAppended) {
      // A pending change ends soon: the proposer tries this one again.
      Refusal refusal =
          change.reason() == ConfChangeRefusal.PENDING ? Refusal.NO_LEADER : Refusal.CONFLICT;
      refuse(origin, List.of(change.proposal()), refusal, change.detail());
    }
    notAppended.clear();
  }

  /** The core replaced this configuration change by an empty entry. */
  void notAppended(Entry proposal, ConfChangeRefusal reason, String detail) {
    notAppended.add(new NotAppended(proposal, reason, detail));
  }

  private List<Entry> withoutRefusedGrowth(long origin, List<Entry> entries) {
    if (disks.refusalOfGrowth(bytes(entries)) == null) {
      return entries;
    }
    List<Entry> passing = new ArrayList<>();
    List<Entry> refused = new ArrayList<>();
    String reason = null;
    long bytes = 0;
    for (Entry entry : entries) {
      reason = reason == null ? disks.refusalOfGrowth(bytes) : reason;
      if (reason != null && FullDisks.isGrowing(entry)) {
        refused.add(entry);
      } else {
        passing.add(entry);
        bytes += entry.data().length();
      }
    }
    if (!refused.isEmpty()) {
      refuse(
          origin,
          refused,
          Refusal.DISK_FULL,
          reason + ": delete keys and compact, or enlarge the disk");
    }
    return passing;
  }

  private static long bytes(List<Entry> entries) {
    long bytes = 0;
    for (Entry entry : entries) {
      bytes += entry.data().length();
    }
    return bytes;
  }

  static boolean hasConfChange(List<Entry> entries) {
    for (Entry entry : entries) {
      if (entry.type() != EntryType.NORMAL) {
        return true;
      }
    }
    return false;
  }

  private List<Entry> withoutRefusedChanges(long origin, List<Entry> entries) {
    if (!hasConfChange(entries)) {
      return entries;
    }
    List<Entry> passing = new ArrayList<>(entries.size());
    for (Entry entry : entries) {
      Result.Refused refusal = entry.type() == EntryType.NORMAL ? null : judge(entry);
      if (refusal == null) {
        passing.add(entry);
      } else {
        refuse(origin, List.of(entry), refusal.refusal(), refusal.detail());
      }
    }
    return passing;
  }

  private Result.Refused judge(Entry entry) {
    ConfChange change;
    Envelope.Change asked;
    try {
      change = ConfChange.decode(entry.data());
      if (change.context().isEmpty()) {
        return null;
      }
      asked = (Envelope.Change) Envelope.decode(change.context()).payload();
    } catch (MalformedException e) {
      throw new InvariantException("raft loop: proposed change cannot be read: " + e.getMessage());
    }
    ReplicationHealth replicationHealth = ReplicationHealth.of(node.status(), activity::isActive);
    Result.Refused refusal =
        ChangeGuard.check(replicationHealth, activity.isNewLeader(), change, asked);
    if (refusal == null
        && ChangeGuard.deposesLeader(replicationHealth, change)
        && handover.beforeRemoval()) {
      return new Result.Refused(
          Refusal.NO_LEADER, "the leader transfers leadership before it loses its vote");
    }
    return refusal;
  }

  private void refuse(long origin, List<Entry> entries, Refusal refusal, String detail) {
    List<Long> numbers = new ArrayList<>(entries.size());
    for (Entry entry : entries) {
      try {
        numbers.add(Envelope.numberOf(entry));
      } catch (MalformedException e) {
        logger.warn(
            "proposal cannot be read from={} reason={}", Long.toHexString(origin), e.getMessage());
      }
    }
    refuse(new RaftInput.Refuse(origin, numbers, refusal, detail));
  }

  /** Tells a member that some of its proposals will never take effect. */
  void refuse(RaftInput.Refuse refuse) {
    String code = refuse.refusal().name();
    if (refuse.member() == self) {
      out.toReplica(new ReplicaInput.Refused(refuse.numbers(), code, refuse.detail()));
    } else {
      toPeers.accept(
          new Message.ProposeRefused(
              self, refuse.member(), node.term(), refuse.numbers(), code, refuse.detail()));
    }
  }
}
