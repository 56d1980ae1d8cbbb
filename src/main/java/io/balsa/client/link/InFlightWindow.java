package io.balsa.client.link;

/**
 * How many calls may be in flight, so that they queue in the client and not in the network or the
 * member. In the client they can still be refused, and are in the way of no lease renewal.
 *
 * <p>What a call takes beyond the shortest latency counts as time spent behind the calls that were
 * in flight when it started. That gives the number of calls whose queue takes the target time.
 */
final class InFlightWindow {
  // A shorter delay than this part of the target says nothing about the capacity.
  private static final int NOISE_PER_TARGET = 32;

  private final int sizeMax;
  private final long targetNanos;
  private int size;
  private long baseNanos = Long.MAX_VALUE; // The latency without a queue.
  // The call with the most others in flight, since the delay has exceeded the target.
  private int peakInFlight;
  private long peakNanos;

  /** Fully open. */
  InFlightWindow(int sizeMax, long targetNanos) {
    this.sizeMax = sizeMax;
    this.targetNanos = targetNanos;
    this.size = sizeMax;
  }

  /** 1 or more. */
  int size() {
    return size;
  }

  /** Nothing is in flight or waits: the next calls may be of another kind. */
  void open() {
    size = sizeMax;
  }

  /**
   * A call was answered at its first attempt.
   *
   * @param inFlight the calls in flight when it started, with itself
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

  /** Half as many calls are hardly faster: the round trip or the member's disk has slowed down. */
  private boolean isSlowWithoutQueue(int inFlight, long latencyNanos) {
    return inFlight <= peakInFlight / 2 && latencyNanos > peakNanos / 4 * 3;
  }
}
