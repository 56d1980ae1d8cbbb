package io.balsa.client.link;

import io.balsa.client.core.Scheduler;

/**
 * Finds out that the peer of a connection has gone silent. Ending an attempt is not enough then:
 * behind a load balancer, or with one name for several addresses, only a new connection reaches
 * another member. Confined to its scheduler.
 *
 * <p>Every received byte is a sign of life, because the answer to a ping queues behind other data.
 * During a long upload, the signs are the peer's flow control messages.
 */
public final class ConnectionCheck {
  // Not one long interval: after a pause of this process, bytes may be waiting to be read.
  private static final int QUIET_INTERVALS_MAX = 2;

  private final Scheduler scheduler;
  private final long intervalMillis;
  private final Runnable ping;
  private final Runnable onSilence;
  private Scheduler.Pending timer = Scheduler.Pending.NONE;
  private boolean hasReceived = true; // In this interval.
  private int quietIntervals;

  private ConnectionCheck(
      Scheduler scheduler, long intervalMillis, Runnable ping, Runnable onSilence) {
    this.scheduler = scheduler;
    this.intervalMillis = intervalMillis;
    this.ping = ping;
    this.onSilence = onSilence;
  }

  /**
   * Checks a connection that has just been opened, until it is silent or {@link #stop}ped.
   *
   * @param ping makes the peer send something
   */
  public static ConnectionCheck start(
      Scheduler scheduler, long requestTimeoutMillis, Runnable ping, Runnable onSilence) {
    long intervalMillis = ClientLimits.quietMillis(requestTimeoutMillis) / QUIET_INTERVALS_MAX;
    ConnectionCheck check = new ConnectionCheck(scheduler, intervalMillis, ping, onSilence);
    check.checkLater();
    return check;
  }

  /** Bytes have arrived. */
  public void received() {
    hasReceived = true;
  }

  /** The connection is closed. */
  public void stop() {
    timer.cancel();
  }

  private void checkLater() {
    timer = scheduler.after(intervalMillis, this::check);
  }

  private void check() {
    quietIntervals = hasReceived ? 0 : quietIntervals + 1;
    hasReceived = false;
    if (quietIntervals == QUIET_INTERVALS_MAX) {
      onSilence.run();
      return;
    }
    checkLater();
    if (quietIntervals == 0) {
      ping.run();
    }
  }
}
