package io.balsa.engine.replica.replication;

import java.util.concurrent.TimeUnit;

/**
 * Estimates how long a member's proposal takes without a queue: the round trips and the fsync.
 *
 * <p>The estimate falls with every quicker proposal. However, the base latency can also rise, for
 * example when a disk is throttled, and that delay looks like a queue. Two kinds of proposal show
 * the difference:
 *
 * <ul>
 *   <li>A proposal that is slow although hardly any bytes were in its way gives the base latency
 *       directly. That is the usual case when a disk slows down under a moderate load.
 *   <li>A member that always has a backlog lets it shrink to the minimum, and times the next
 *       proposal. This <i>probe</i> may still wait for bytes, including those of other members. So
 *       the time that those bytes would have taken at the log's earlier rate is subtracted. On a
 *       saturated link, almost nothing remains.
 * </ul>
 */
final class BaseLatency {
  private static final long FEW_BYTES = DrainRate.BYTES_MIN / 4;
  // A backlog may absorb a smaller rise, so it is not worth the risk of a wrong estimate.
  private static final long RISE_NANOS_MIN = DrainRate.TARGET_NANOS / 2;
  // A probe costs throughput, so probes are rare unless the log's rate has fallen.
  private static final long PROBE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long PROBE_INTERVAL_NANOS_MIN = TimeUnit.SECONDS.toNanos(3);

  private long nanos;
  private long logBytes; // The sum over all applied proposals, including those of other members.
  private boolean isProbing;
  private long probeNanos; // When the last probe began or ended.
  private double rateBeforeProbe; // Like all rates here, in bytes of the log per nanosecond.
  private double peakRate; // The highest rate since the last probe.
  // The rate is measured from the older mark. Both are null until a proposal is applied.
  private Mark olderMark;
  private Mark newerMark;

  private record Mark(long nanos, long logBytes) {}

  /** Returns the estimate, or 0 if no proposal has been applied. */
  long nanos() {
    return nanos;
  }

  /** Returns a count of the bytes applied so far, which a proposal must note when it is sent. */
  long logBytes() {
    return logBytes;
  }

  /** Returns whether the member must keep its backlog at the minimum. */
  boolean isProbing() {
    return isProbing;
  }

  /** Records that a proposal of another member was applied. */
  void appliedOfOthers(int bytes) {
    logBytes += bytes;
  }

  /**
   * Records that a proposal of this member was applied.
   *
   * @param laterBytes the size of the member's proposals that are still in flight
   * @param mayHaveAwaitedLeader whether the proposal's latency may include a change of leader
   */
  void applied(
      Proposals.Pending proposal, long laterBytes, boolean mayHaveAwaitedLeader, long nowNanos) {
    long latencyNanos = nowNanos - proposal.sentNanos();
    long aheadBytes = logBytes - proposal.logBytesWhenSent;
    // A proposal may also be slow because of its own size, or because later batches have shared a
    // write with it.
    boolean hadNoQueue =
        aheadBytes + proposal.behindBytes < FEW_BYTES
            && proposal.bytes() <= DrainRate.BYTES_MIN
            && laterBytes <= 2 * DrainRate.BYTES_MIN;
    logBytes += proposal.bytes();
    if (newerMark == null) {
      newerMark = new Mark(proposal.sentNanos(), proposal.logBytesWhenSent);
      olderMark = newerMark;
      // A member that starts during an overload must not take the whole queue for its base.
      measured(hadNoQueue ? latencyNanos : latencyNanos / 2, nowNanos);
    } else if (mayHaveAwaitedLeader) {
      nanos = Math.min(nanos, latencyNanos);
    } else if (hadNoQueue && latencyNanos - nanos > RISE_NANOS_MIN) {
      measured(latencyNanos, nowNanos);
    } else if (isProbing && !proposal.overtakes && proposal.sentNanos() - probeNanos > 0) {
      long busyNanos = (long) ((aheadBytes + proposal.bytes()) / rateBeforeProbe);
      // The earlier rate is too low after an outage, so one probe at most halves the estimate.
      measured(Math.max(Math.min(nanos, latencyNanos) / 2, latencyNanos - busyNanos), nowNanos);
    } else {
      nanos = Math.min(nanos, latencyNanos);
    }
    if (nowNanos - newerMark.nanos() > PROBE_INTERVAL_NANOS_MIN / 2) {
      peakRate = Math.max(peakRate, rate(nowNanos));
      olderMark = newerMark;
      newerMark = new Mark(nowNanos, logBytes);
    }
  }

  private void measured(long baseNanos, long nowNanos) {
    // A disk may still be busy with the applied backlog, so a second probe must confirm a rise.
    isProbing &= baseNanos - nanos > RISE_NANOS_MIN / 4;
    nanos = baseNanos;
    probeNanos = nowNanos;
  }

  /** Begins a probe, unless the last measurement is recent. Call this when a backlog is late. */
  void probeIfDue(long nowNanos) {
    double rate = rate(nowNanos);
    boolean hasRateFallen = rate < peakRate * 2 / 3;
    if (nowNanos - probeNanos
        >= (hasRateFallen ? PROBE_INTERVAL_NANOS_MIN : PROBE_INTERVAL_NANOS)) {
      isProbing = true;
      probeNanos = nowNanos;
      rateBeforeProbe = rate;
      peakRate = rate;
    }
  }

  private double rate(long nowNanos) {
    return (double) (logBytes - olderMark.logBytes()) / Math.max(1, nowNanos - olderMark.nanos());
  }
}
