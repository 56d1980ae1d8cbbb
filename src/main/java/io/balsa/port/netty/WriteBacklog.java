package io.balsa.port.netty;

import io.balsa.port.EventLoopState;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Stops reading a connection of HTTP/2 while it has its share of open writes. Further writes would
 * only wait for their turn. In the socket they cost nothing, while in the heap each pause of the
 * collector copies them, and all clients wait for that.
 *
 * <p>A connection whose writes are not answered is read on, so that its pings and other calls are
 * served and the {@code InFlightLimits} refuse what is too much. Confined to one event loop.
 */
public final class WriteBacklog extends ChannelOutboundHandlerAdapter {
  private final ChannelHandlerContext http2;
  private final EventLoopState loop;
  private int writes;
  private Future<?> pause; // Its timer; null while the connection is read.
  private boolean isStalled; // No write has ended since a pause took too long.

  private WriteBacklog(ChannelHandlerContext http2, EventLoopState loop) {
    this.http2 = http2;
    this.loop = loop;
  }

  public static WriteBacklog install(HttpConnection connection, EventLoopState loop) {
    ChannelHandlerContext http2 = ((ConnectionBase) connection).channelHandlerContext();
    WriteBacklog backlog = new WriteBacklog(http2, loop);
    if (http2.channel().isActive()) { // A closed channel has no handlers.
      http2.pipeline().addBefore(http2.name(), null, backlog);
    }
    return backlog;
  }

  /** A write goes to the replica. */
  public void add() {
    writes++;
    if (hasItsShare() && pause == null && !isStalled) {
      long millis = loop.options().timeouts().unreadMillis();
      pause = http2.executor().schedule(this::stalled, millis, TimeUnit.MILLISECONDS);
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
    return writes >= loop.replica().writeShare();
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
