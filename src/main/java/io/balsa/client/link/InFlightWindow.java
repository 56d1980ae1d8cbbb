package io.balsa.client.link;

/**
 * Adapts the limit on a client's in-flight calls to the measured latency, much like a TCP
 * congestion window.
 *
 * <p>Excess calls should queue in the client rather than in the network or the member. In the
 * client they can still be refused safely, and do not delay lease renewals.
 *
 * <p>The limit aims to keep the queueing delay outside the client at a target value. A call's
 * queueing delay is its latency minus the lowest measured latency. The delay is assumed to grow in
 * proportion to the calls in flight. For example, if a call starts with 100 calls in flight and is
 * delayed by twice the target, the limit becomes 50.
 */
final class InFlightWindow {
  // A delay below this fraction of the target is noise, and says nothing about the capacity.
  private static final int NOISE_PER_TARGET = 32;

  private final int sizeMax;
  private final long targetNanos;
  private int size;
  private long baseNanos = Long.MAX_VALUE; // The latency without a queue.
  // These describe the call that had the most calls in flight since the delay exceeded the target.
  private int peakInFlight;
  private long peakNanos;

  /** Creates a window of the maximum size. */
  InFlightWindow(int sizeMax, long targetNanos) {
    this.sizeMax = sizeMax;
    this.targetNanos = targetNanos;
    this.size = sizeMax;
  }

  /** Returns how many calls may be in flight, which is at least 1. */
  int size() {
    return size;
  }

  /**
   * Restores the maximum size when the client is idle, because the next calls may differ in cost.
   */
  void open() {
    size = sizeMax;
  }

  /**
   * Adjusts the size after a call was answered at its first attempt.
   *
   * @param inFlight the number of calls in flight when the call started, including itself
   */
  void answered(int inFlight, long latencyNanos) {
    if (inFlight == 1 || latencyNanos < baseNanos || isSlowWithoutQueue(inFlight, latencyNanos)) {
      baseNanos = latencyNanos;
    }
    long delayNanos = latencyNanos - baseNanos;
    if (delayNanos <= targetNanos) {
      peakInFlight = 0;
    } else if (inFlight > peakInFlight) {
      peakInFlight = inFlight;
      peakNanos = latencyNanos;
    }
    long fitting =
        delayNanos <= targetNanos / NOISE_PER_TARGET
            ? size + 1L
            : inFlight * targetNanos / delayNanos;
    size = (int) Math.max(1, Math.min(fitting, sizeMax));
  }

  /**
   * Whether halving the calls in flight has hardly reduced the latency. The cause is then a slower
   * network or disk, not a queue.
   */
  private boolean isSlowWithoutQueue(int inFlight, long latencyNanos) {
    return inFlight <= peakInFlight / 2 && latencyNanos > peakNanos / 4 * 3;
  }
}
