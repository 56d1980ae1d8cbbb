package io.balsa.client.link;

import java.util.concurrent.TimeUnit;

/**
 * Records the progress of one request and its response on the network. The transport reports the
 * progress, and an {@link AttemptTimer} and the {@link PageSize} read it.
 *
 * <p>This class must be used only on the scheduler of its attempt, whose clock supplies the times.
 */
public final class Transfer {
  private boolean hasProgressed;
  private long progressNanos;
  private long receivedBytes;
  private long firstReceivedBytes;
  private long firstReceivedNanos;
  private long lastReceivedNanos;

  /** Records that the network has taken another part of a large request. */
  public void sent(long nowNanos) {
    hasProgressed = true;
    progressNanos = nowNanos;
  }

  /** Records that a part of the response's body has arrived. */
  public void received(long bytes, long nowNanos) {
    hasProgressed = true;
    progressNanos = nowNanos;
    if (receivedBytes == 0) {
      firstReceivedNanos = nowNanos;
      firstReceivedBytes = bytes;
    }
    lastReceivedNanos = nowNanos;
    receivedBytes += bytes;
  }

  public long receivedBytes() {
    return receivedBytes;
  }

  /** Returns the time from the response's first part to its latest, which excludes the latency. */
  public long receivingNanos() {
    return lastReceivedNanos - firstReceivedNanos;
  }

  /**
   * Returns how long the whole response would take at the rate of {@link #receivingNanos}. That
   * time does not cover the first part, which matters for a short response.
   */
  long nanosForAllBytes() {
    long timedBytes = receivedBytes - firstReceivedBytes;
    return timedBytes == 0 ? 0 : (long) ((double) receivingNanos() * receivedBytes / timedBytes);
  }

  /** Returns the time since the latest progress, or {@link Long#MAX_VALUE} if there was none. */
  long idleMillis(long nowNanos) {
    return hasProgressed ? TimeUnit.NANOSECONDS.toMillis(nowNanos - progressNanos) : Long.MAX_VALUE;
  }
}
