package io.balsa.sim;

import io.balsa.data.MalformedException;
import io.balsa.engine.DiskInput;
import io.balsa.engine.Envelope;
import io.balsa.engine.replica.EngineInsight;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.lease.Lease;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Judges leaders: none lets a lease live for more than one time to live beyond its end, counted
 * from when its member first knew of the last renewal, however often that was killed since, and
 * whoever led meanwhile. Only a loss of power excuses a member that has forgotten it.
 *
 * <p>The exception is one grace after an outage, of at most a time to live. The leader that gives
 * it must promptly propose the record that it is used, and no later leader may give another. That
 * no lease ends early is judged by the {@link Oracle}.
 */
final class Deadlines {
  // The note of renewals is written a little later, and dates old ones less exactly.
  private static final long LATE_NANOS = 2 * Timeline.SECONDS;
  private static final long RECORD_NANOS = 500 * Timeline.MILLIS; // A few ticks.
  private static final long NOTE_BYTES = 64 << 10;

  /** What a member knows of a lease's last renewal, and of the grace since then. */
  private static final class Known {
    final long renewals;
    final long since;
    long usedSince = -1; // When the member first applied the record of a used grace.
    long graceTerm; // The last term in which it gave a grace as the leader.
    long graceSince;
    long recordTerm; // The last term in which it proposed that record.

    Known(long renewals, long since) {
      this.renewals = renewals;
      this.since = since;
    }
  }

  private static final class Memory {
    final Map<Long, Known> leases = new HashMap<>();
    long noted; // The renewals up to this number survive a kill.
  }

  private final Map<Long, Memory> memories = new HashMap<>();
  private double slowestClock = 1;

  /** No clock in this run is slower. */
  void clockRate(double rate) {
    slowestClock = Math.min(slowestClock, rate);
  }

  /** Looks at a member after each of its turns. */
  void check(SimMember member, long now) {
    Memory memory = memories.computeIfAbsent(member.id, none -> new Memory());
    for (Lease lease : EngineInsight.state(member.replica()).store().leases()) {
      Known known = memory.leases.get(lease.id());
      if (known == null || known.renewals != lease.renewals()) {
        known = new Known(lease.renewals(), now);
        memory.leases.put(lease.id(), known);
      }
      if (known.usedSince < 0 && lease.remainingSeconds() == 1) {
        known.usedSince = now;
      }
      if (member.view() != null && member.view().isLeader()) {
        check(member, lease, known, now);
      }
    }
  }

  private void check(SimMember member, Lease lease, Known known, long now) {
    long knownNanos = now - known.since;
    long left = EngineInsight.remainingSeconds(member.replica(), lease.id()) * Timeline.SECONDS;
    double longest = 2 * lease.ttlSeconds() * Timeline.SECONDS / slowestClock + LATE_NANOS;
    Violation.unless(
        left == 0 || knownNanos + left <= longest || isInGrace(member, lease, known, now, left),
        "lease %x of %d s has %d s left with leader %x, which knows of its last renewal for %.3f s",
        lease.id(),
        lease.ttlSeconds(),
        left / Timeline.SECONDS,
        member.id,
        (double) knownNanos / Timeline.SECONDS);
  }

  private boolean isInGrace(SimMember leader, Lease lease, Known known, long now, long left) {
    long ttl = lease.ttlSeconds() * Timeline.SECONDS;
    if (lease.remainingSeconds() == 1) {
      return now - known.usedSince + left <= ttl / slowestClock;
    }
    long term = leader.view().term();
    if (known.graceTerm != term) {
      known.graceTerm = term;
      known.graceSince = now;
    }
    if (leader.view().transferring()) { // It can propose nothing.
      known.recordTerm = term;
    }
    long ranNanos = now - Math.max(known.graceSince, leader.pausedUntil());
    return left <= ttl && (known.recordTerm == term || ranNanos <= RECORD_NANOS);
  }

  /** A member hands these entries to its raft loop. */
  void proposed(SimMember member, List<Entry> entries) {
    Memory memory = memories.get(member.id);
    if (memory == null || memory.leases.isEmpty() || member.view() == null) {
      return;
    }
    for (Entry entry : entries) {
      for (Command.Remaining record : records(entry)) {
        Known known = memory.leases.get(record.id());
        if (known != null && record.seconds() == 1) {
          known.recordTerm = member.view().term();
        }
      }
    }
  }

  private static List<Command.Remaining> records(Entry entry) {
    try {
      return entry.type() == EntryType.NORMAL
              && Envelope.decode(entry.data()).payload() instanceof Envelope.KeyValueCommand found
              && found.command() instanceof Command.LeaseCheckpoint checkpoint
          ? checkpoint.leases()
          : List.of();
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }

  /** The disk of a member is given a note of renewals. */
  void noted(SimMember member, DiskInput.KeepLeaseTimes times) {
    if (!member.diskFaulty && member.files.freeBytes() > NOTE_BYTES) {
      memories.get(member.id).noted = EngineInsight.newestRenewal(times);
    }
  }

  /** A process has ended. */
  void ended(SimMember member, boolean lostPower) {
    Memory memory = memories.get(member.id);
    if (memory != null) {
      memory.noted = lostPower || member.rotten ? 0 : memory.noted;
      memory.leases.values().removeIf(known -> known.renewals > memory.noted);
    }
  }
}
