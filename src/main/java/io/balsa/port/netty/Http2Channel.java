package io.balsa.port.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.impl.UnpooledHttpClientConnection;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.Optional;

/** The channel beneath a client's HTTP/2 connection. */
public final class Http2Channel {
  private final ChannelHandlerContext http2;

  private Http2Channel(ChannelHandlerContext http2) {
    this.http2 = http2;
  }

  /** The result is empty for HTTP/1.1, and if Vert.x does not export its channels. */
  public static Optional<Http2Channel> of(HttpConnection connection) {
    return VertxExports.CHANNELS && connection instanceof ConnectionBase base
        ? Optional.ofNullable(
                base.channelHandlerContext().pipeline().context(Http2ConnectionHandler.class))
            .map(Http2Channel::new)
        : Optional.empty();
  }

  /** For a connection from {@code HttpClientAgent.connect}, with HTTP/2. */
  public static Http2Channel ofDialled(HttpClientConnection connection) {
    return new Http2Channel(
        ((UnpooledHttpClientConnection) connection).unwrap().channelHandlerContext());
  }

  /** Whether a connection of either HTTP version is open. Any thread. */
  public static boolean isOpen(HttpConnection connection) {
    return VertxExports.CHANNELS
        && connection instanceof ConnectionBase base
        && base.channelHandlerContext().channel().isOpen();
  }

  /**
   * Whether the peer has said with a GOAWAY that it does not process a request (RFC 9113 §8.7).
   * Call this after the request has failed. Vert.x reports only the first GOAWAY of a connection,
   * be it its own, and a graceful shutdown names the last stream in the second.
   */
  public static boolean isAboveLastStream(HttpClientRequest request) {
    // Not by the pipeline, which is empty once the connection is closed.
    if (!(VertxExports.CHANNELS
        && request.connection() instanceof ConnectionBase base
        && base.channelHandlerContext().handler() instanceof Http2ConnectionHandler handler
        && handler.connection().goAwayReceived())) {
      return false;
    }
    long stream = streamId(request); // Not positive if it was too late to open a stream.
    return stream <= 0 || stream > handler.connection().local().lastStreamKnownByPeer();
  }

  /** By reflection, because it is an int in Vert.x 5.0 and a long later. */
  private static long streamId(HttpClientRequest request) {
    try {
      return ((Number) HttpClientRequest.class.getMethod("streamId").invoke(request)).longValue();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot read the stream ID in this version of Vert.x", e);
    }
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

  /** Completes when it is closed, and leaves the connection's close handler to its owner. */
  public Future<Void> closed() {
    return closed(http2.channel());
  }

  static Future<Void> closed(Channel channel) {
    Promise<Void> closed = Promise.promise();
    channel.closeFuture().addListener(done -> closed.complete());
    return closed.future();
  }

  /** Closes it at once. Vert.x would first wait for the streams, which a silent peer never ends. */
  @SuppressWarnings("FutureReturnValueIgnored") // The connection's close handler is told.
  public void abort() {
    http2.close();
  }
}
