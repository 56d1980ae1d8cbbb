package io.balsa.client.link;

import io.balsa.client.core.Scheduler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;

/**
 * Replaces an HTTP/2 connection whose peer has gone silent. Resetting a stream is not enough:
 * behind a load balancer, or with one name for several addresses, only a new connection reaches
 * another member. Confined to the connection's event loop.
 */
final class ConnectionCheck {
  private final Scheduler scheduler;
  private final HttpConnection connection;
  private final long silenceMillis;
  private final Runnable onSilence;
  private Scheduler.Pending timer = Scheduler.Pending.NONE;
  private boolean isClosed;

  private ConnectionCheck(
      Scheduler scheduler, HttpConnection connection, long silenceMillis, Runnable onSilence) {
    this.scheduler = scheduler;
    this.connection = connection;
    this.silenceMillis = silenceMillis;
    this.onSilence = onSilence;
  }

  /**
   * Pings the peer until the connection is closed.
   *
   * @param silenceMillis how long a ping may go unanswered
   * @param onSilence must close the connection
   */
  static void start(
      Scheduler scheduler, HttpConnection connection, long silenceMillis, Runnable onSilence) {
    ConnectionCheck check = new ConnectionCheck(scheduler, connection, silenceMillis, onSilence);
    connection.closeHandler(none -> check.stop());
    check.pingLater();
  }

  private void pingLater() {
    timer.cancel();
    if (!isClosed) {
      timer = scheduler.after(silenceMillis / 2, this::ping);
    }
  }

  private void ping() {
    // In two halves: after a pause of this process, the answer may be waiting to be read.
    timer =
        scheduler.after(
            silenceMillis / 2, () -> timer = scheduler.after(silenceMillis / 2, onSilence));
    connection.ping(Buffer.buffer(new byte[Long.BYTES])).onSuccess(echo -> pingLater());
  }

  private void stop() {
    isClosed = true;
    timer.cancel();
  }
}
