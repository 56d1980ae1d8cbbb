package io.balsa.engine.replica.replication;

import java.util.concurrent.TimeUnit;

/**
 * Measures how fast the cluster applies a member's proposals, and derives how many bytes the member
 * may have in flight, much like a TCP congestion window.
 *
 * <p>Lease renewals, heartbeats and reads wait behind those bytes, on the peer links and on the
 * disks. So the limit is what drains in 0.6 s, whatever the bottleneck is. For example, if a
 * backlog of 4 MB takes 2.4 s, the limit becomes about 1 MB.
 *
 * <p>A backlog is timed from when its oldest proposal was sent until its newest is applied. The
 * newest proposal's own latency would overstate the rate, because earlier proposals may already be
 * on disk. In a steady stream a backlog takes two latencies, so it gets twice the {@link
 * BaseLatency} on top. If the base latency is long, the backlog gets a larger multiple of it,
 * because a write to a busy disk also waits for the fsync that is under way.
 *
 * <p>Each new limit also gets {@link #BYTES_MIN} added. Members that share a bottleneck thereby
 * converge on equal limits, and a delay that a smaller backlog cannot reduce does not stop writes.
 *
 * <p>A <i>stall</i> is an unusually long time in which no proposal in flight is applied. It resets
 * the limit to the minimum. The backlogs that waited through it understate the rate, so they can
 * only raise the limit, and start no probe of the base latency.
 */
final class DrainRate {
  /** An idle member returns to this limit, because the capacity may have changed meanwhile. */
  static final long BYTES_MIN = 128 << 10;

  /** A backlog may take this long, in addition to its allowance for the base latency. */
  static final long TARGET_NANOS = TimeUnit.MILLISECONDS.toNanos(600);

  // A longer backlog would endanger leases, however slow a commit is.
  private static final long ALLOWED_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);
  private static final int BASE_LATENCIES_PER_BACKLOG = 6;
  private static final long PATIENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(4);
  // Caches and traffic shapers pass a short burst much faster than a long one.
  private static final int GROWTH_MAX = 4;

  private final BaseLatency base;
  private long bytesMax = BYTES_MIN;
  // The limit was set at this time.
  private long measuredNanos;
  // The last proposal was applied at this time.
  private long appliedNanos;
  private long firstAppliedNanos;
  private long stallEndNanos; // Until a stall has happened, this is when the first backlog began.
  private long lastLatencyNanos; // It is 0 until a proposal is applied.
  // A round lasts until a proposal that was sent in it is applied. A stall affects only one round.
  private long roundStartNanos;
  private long roundLatencyNanos;
  // Of this round. A large batch commits in parts, so its first proposal understates the latency.
  private long slowestNanos;
  private long expectedNanos;

  /** Creates the limit for a new leader. The base latency adapts by itself, and so is passed on. */
  DrainRate(BaseLatency base) {
    this.base = base;
  }

  /** Returns the limit. One more proposal may be sent while fewer bytes are in flight. */
  long bytesMax() {
    return base.isProbing() ? BYTES_MIN : bytesMax;
  }

  BaseLatency base() {
    return base;
  }

  /** Returns how long a proposal will probably take if it is sent now, or 0 if that is unknown. */
  long expectedNanos() {
    return expectedNanos;
  }

  /** Returns how long no proposal may be applied before those in flight are presumed lost. */
  long patienceNanos() {
    return Math.max(TARGET_NANOS, Math.min(2 * lastLatencyNanos, PATIENCE_NANOS_MAX));
  }

  /** Returns whether a proposal has been applied lately. */
  boolean isDraining(long nowNanos) {
    return lastLatencyNanos != 0 && nowNanos - appliedNanos <= patienceNanos();
  }

  /**
   * Records that a proposal of this member was applied.
   *
   * @param laterBytes the size of the member's proposals that are still in flight
   */
  void applied(Proposals.Pending proposal, long laterBytes, long nowNanos) {
    long sentNanos = proposal.sentNanos();
    long latencyNanos = Math.max(1, nowNanos - sentNanos);
    boolean isFirst = lastLatencyNanos == 0;
    firstAppliedNanos = isFirst ? nowNanos : firstAppliedNanos;
    if (!isDraining(nowNanos) && latencyNanos > patienceNanos()) {
      stallEndNanos = nowNanos;
      bytesMax = BYTES_MIN; // No tick has done this if the whole process was paused.
    } else if (isFirst) {
      stallEndNanos = proposal.backlogSinceNanos;
    }
    lastLatencyNanos = latencyNanos;
    appliedNanos = nowNanos;
    advanceRound(isFirst, sentNanos, latencyNanos, nowNanos);

    boolean wasProbing = base.isProbing();
    base.applied(proposal, laterBytes, sentNanos - firstAppliedNanos < 0, nowNanos);
    if (wasProbing) {
      measuredNanos = nowNanos; // The limit outlasts a probe.
    } else {
      adjustLimit(proposal.backlogBytes, proposal.backlogSinceNanos, nowNanos);
    }
  }

  /** Counts a proposal towards its round. The end of a round sets the expected latency. */
  private void advanceRound(boolean isFirst, long sentNanos, long latencyNanos, long nowNanos) {
    boolean endsRound = isFirst || sentNanos - roundStartNanos >= 0;
    if (endsRound || sentNanos - stallEndNanos >= 0) {
      slowestNanos = Math.max(slowestNanos, latencyNanos);
    }
    if (endsRound) {
      expectedNanos = Math.min(roundLatencyNanos, slowestNanos);
      roundLatencyNanos = slowestNanos;
      roundStartNanos = nowNanos;
      slowestNanos = 0;
    }
  }

  /** Returns how long a backlog may take. */
  private long allowedNanos() {
    long nanos =
        Math.max(TARGET_NANOS + 2 * base.nanos(), BASE_LATENCIES_PER_BACKLOG * base.nanos());
    return Math.min(nanos, ALLOWED_NANOS_MAX);
  }

  private void adjustLimit(long backlogBytes, long backlogSinceNanos, long nowNanos) {
    long backlogNanos = Math.max(1, nowNanos - backlogSinceNanos);
    double factor = Math.min(GROWTH_MAX, (double) allowedNanos() / backlogNanos);
    // A backlog that is sent at once takes only one latency, and is one long write for a disk.
    long latencyNanosMax = Math.max(TARGET_NANOS + base.nanos(), allowedNanos() / 2);
    factor = Math.min(factor, (double) latencyNanosMax / lastLatencyNanos);
    long fitting = BYTES_MIN + (long) (backlogBytes * factor);
    if (backlogSinceNanos - stallEndNanos < 0) {
      bytesMax = Math.max(bytesMax, fitting);
      measuredNanos = nowNanos;
      return;
    }
    // A small backlog that drained quickly does not refute a higher limit that is still fresh.
    if (fitting >= bytesMax || factor < 1 || nowNanos - measuredNanos > allowedNanos()) {
      bytesMax = fitting;
      measuredNanos = nowNanos;
    }
    if (factor < 1 && backlogBytes >= BYTES_MIN) {
      base.probeIfDue(nowNanos);
    }
  }

  /** Lowers the limit to its minimum if no proposal has been applied lately. */
  void tick(long nowNanos) {
    if (!isDraining(nowNanos)) {
      bytesMax = BYTES_MIN;
    }
  }
}
