package io.balsa.sim;

import io.balsa.engine.DiskInput;
import io.balsa.engine.replica.EngineInsight;
import io.balsa.mvcc.lease.Lease;
import java.util.HashMap;
import java.util.Map;

/**
 * Judges leaders: none lets a lease live for more than one time to live beyond its end, counted
 * from when its member first knew of the last renewal, however often that was killed since, and
 * whoever led meanwhile. Only a loss of power excuses a member that has forgotten it. That no lease
 * ends early is judged by the {@link Oracle}.
 */
final class Deadlines {
  // The note of renewals is written a little later, and dates old ones less exactly.
  private static final long LATE_NANOS = 2 * Timeline.SECONDS;
  private static final long NOTE_BYTES = 64 << 10;

  private record Known(long renewals, long since) {}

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
      if (known == null || known.renewals() != lease.renewals()) {
        known = new Known(lease.renewals(), now);
        memory.leases.put(lease.id(), known);
      }
      if (member.view() != null && member.view().isLeader()) {
        check(member, lease, now - known.since());
      }
    }
  }

  private void check(SimMember member, Lease lease, long knownNanos) {
    long left = EngineInsight.remainingSeconds(member.replica(), lease.id()) * Timeline.SECONDS;
    double longest = 2 * lease.ttlSeconds() * Timeline.SECONDS / slowestClock + LATE_NANOS;
    Violation.unless(
        left == 0 || knownNanos + left <= longest,
        "lease %x of %d s has %d s left with leader %x, which knows of its last renewal for %.3f s",
        lease.id(),
        lease.ttlSeconds(),
        left / Timeline.SECONDS,
        member.id,
        (double) knownNanos / Timeline.SECONDS);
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
      memory.leases.values().removeIf(known -> known.renewals() > memory.noted);
    }
  }
}
