package io.balsa.port.netty;

import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.http.HttpConnection;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * Stops reading a connection of HTTP/2 while it has its share of open writes. Further writes would
 * only wait for their turn. In the socket they cost nothing, while in the heap each pause of the
 * collector copies them, and all clients wait for that.
 *
 * <p>A connection whose writes are not answered is read on, so that its pings and other calls are
 * served and admission refuses what is too much. Confined to one event loop.
 */
public final class WriteBacklog {
  private final ReadPauses reading;
  private final EventExecutor loop;
  private final IntSupplier share;
  private final long pauseMillisMax;
  private int writes;
  private Future<?> pause; // Its timer; null while the connection is read.
  private boolean isStalled; // No write has ended since a pause took too long.

  /** For a connection that may have {@code share} open writes, which changes with the load. */
  public WriteBacklog(HttpConnection connection, IntSupplier share, long pauseMillisMax) {
    this.reading = ReadPauses.of(connection);
    this.loop = Channels.vertxHandler(connection).executor();
    this.share = share;
    this.pauseMillisMax = pauseMillisMax;
  }

  /** A write goes to the replica. */
  public void add() {
    writes++;
    if (hasItsShare() && pause == null && !isStalled) {

      pause = loop.schedule(this::stalled, pauseMillisMax, TimeUnit.MILLISECONDS);
      reading.pause();
    }
  }

  /** A write has ended. */
  public void remove() {
    writes--;
    isStalled = false;
    if (!hasItsShare() && pause != null) {
      pause.cancel(false);
      resume();
    }
  }

  private boolean hasItsShare() {
    return writes >= share.getAsInt();
  }

  private void stalled() {
    isStalled = true;
    resume();
  }

  private void resume() {
    pause = null;
    reading.resume();
  }
}
