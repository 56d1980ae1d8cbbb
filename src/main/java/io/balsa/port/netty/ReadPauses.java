package io.balsa.port.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.vertx.core.http.HttpConnection;

/**
 * Pauses reading from an HTTP/2 connection to apply backpressure. Pauses are counted, so reading
 * continues only when every caller that paused has resumed. This class must be used only on the
 * connection's event loop.
 */
public final class ReadPauses extends ChannelOutboundHandlerAdapter {
  private final Channel channel;
  private int pauses;

  private ReadPauses(Channel channel) {
    this.channel = channel;
  }

  /** Returns a connection's instance, and installs it on first use. */
  public static ReadPauses of(HttpConnection connection) {
    ChannelHandlerContext http2 = Channels.vertxHandler(connection);
    ReadPauses known = http2.pipeline().get(ReadPauses.class);
    if (known == null) {
      known = new ReadPauses(http2.channel());
      if (http2.channel().isActive()) { // A closed channel has no handlers.
        http2.pipeline().addBefore(http2.name(), null, known);
      }
    }
    return known;
  }

  /** Begins a pause. */
  public void pause() {
    pauses++;
    channel.config().setAutoRead(false);
  }

  /** Ends one pause. */
  public void resume() {
    pauses--;
    channel.config().setAutoRead(pauses == 0);
  }

  /**
   * Drops read requests during a pause. Netty's HTTP/2 handler requests more bytes after each read,
   * even if auto-read is off.
   */
  @Override
  public void read(ChannelHandlerContext context) {
    if (pauses == 0) {
      context.read();
    }
  }
}
