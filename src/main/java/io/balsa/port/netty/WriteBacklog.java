package io.balsa.port.netty;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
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
public final class WriteBacklog extends ChannelOutboundHandlerAdapter {
  private final ChannelHandlerContext http2;
  private final IntSupplier share;
  private final long pauseMillisMax;
  private int writes;
  private Future<?> pause; // Its timer; null while the connection is read.
  private boolean isStalled; // No write has ended since a pause took too long.

  private WriteBacklog(ChannelHandlerContext http2, IntSupplier share, long pauseMillisMax) {
    this.http2 = http2;
    this.share = share;
    this.pauseMillisMax = pauseMillisMax;
  }

  /** For a connection that may have {@code share} open writes, which changes with the load. */
  public static WriteBacklog install(
      HttpConnection connection, IntSupplier share, long pauseMillisMax) {
    ChannelHandlerContext http2 = ((ConnectionBase) connection).channelHandlerContext();
    WriteBacklog backlog = new WriteBacklog(http2, share, pauseMillisMax);
    if (http2.channel().isActive()) { // A closed channel has no handlers.
      http2.pipeline().addBefore(http2.name(), null, backlog);
    }
    return backlog;
  }

  /** A write goes to the replica. */
  public void add() {
    writes++;
    if (hasItsShare() && pause == null && !isStalled) {

      pause = http2.executor().schedule(this::stalled, pauseMillisMax, TimeUnit.MILLISECONDS);
      http2.channel().config().setAutoRead(false);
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
    http2.channel().config().setAutoRead(true);
  }

  /** Netty's handler of HTTP/2 asks for the next bytes after each read, whatever the setting. */
  @Override
  public void read(ChannelHandlerContext context) {
    if (pause == null) {
      context.read();
    }
  }
}
