package io.balsa.port.netty;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.Optional;

/** The channel beneath a client's HTTP/2 connection. */
public final class Http2Channel {
  private final ChannelHandlerContext http2;

  private Http2Channel(ChannelHandlerContext http2) {
    this.http2 = http2;
  }

  /** Empty for HTTP/1.1. */
  public static Optional<Http2Channel> of(HttpConnection connection) {
    return connection instanceof ConnectionBase base
        ? Optional.ofNullable(
                base.channelHandlerContext().pipeline().context(Http2ConnectionHandler.class))
            .map(Http2Channel::new)
        : Optional.empty();
  }

  /** Whether a connection of either HTTP version is open. Any thread. */
  public static boolean isOpen(HttpConnection connection) {
    return connection instanceof ConnectionBase base
        && base.channelHandlerContext().channel().isOpen();
  }

  /** Runs an action on the event loop whenever bytes arrive, be it part of a frame. */
  public void onBytes(Runnable action) {
    http2
        .pipeline()
        .addFirst(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext context, Object bytes) {
                action.run();
                context.fireChannelRead(bytes);
              }
            });
  }

  /** Closes it at once. Vert.x would first wait for the streams, which a silent peer never ends. */
  @SuppressWarnings("FutureReturnValueIgnored") // The connection's close handler is told.
  public void abort() {
    http2.close();
  }
}
