package io.balsa.port.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;

/** Stops reading a connection of HTTP/2 while any pause lasts. Confined to its event loop. */
public final class ReadPauses extends ChannelOutboundHandlerAdapter {
  private final Channel channel;
  private int pauses;

  private ReadPauses(Channel channel) {
    this.channel = channel;
  }

  /** The pauses of a connection. */
  public static ReadPauses of(HttpConnection connection) {
    ChannelHandlerContext http2 = ((ConnectionBase) connection).channelHandlerContext();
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

  /** Netty's handler of HTTP/2 asks for the next bytes after each read, whatever the setting. */
  @Override
  public void read(ChannelHandlerContext context) {
    if (pauses == 0) {
      context.read();
    }
  }
}
