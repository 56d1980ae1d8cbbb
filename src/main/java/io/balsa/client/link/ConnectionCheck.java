package io.balsa.client.link;

import io.balsa.client.core.Scheduler;

/**
 * Pings the member at the other end of a connection, and reports when it has stopped responding so
 * that the client can reconnect.
 *
 * <p>Retrying on the same connection is not enough. Behind a load balancer, or with one name for
 * several addresses, only a new connection can reach another member.
 *
 * <p>On a busy connection, a ping or its reply can queue behind other data. Any received byte
 * therefore counts as a sign of life, such as the flow control messages that the member sends
 * during a long upload.
 *
 * <p>This class must be used only on its scheduler.
 */
public final class ConnectionCheck {
  // Two short intervals are safer than one long interval: after this process has paused, received
  // bytes may still be waiting to be read.
  private static final int QUIET_INTERVALS_MAX = 2;

  private final Scheduler scheduler;
  private final long intervalMillis;
  private final Runnable ping;
  private final Runnable onSilence;
  private Scheduler.Pending timer = Scheduler.Pending.NONE;
  private boolean hasReceived = true; // Whether bytes arrived in the current interval.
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

  /** Records that bytes have arrived. */
  public void received() {
    hasReceived = true;
  }

  /** Stops checking. Call this when the connection closes. */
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
