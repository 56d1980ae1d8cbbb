package io.balsa.port.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpConnection;
import java.util.Optional;

/**
 * Gives access to the Netty channel beneath an outgoing Vert.x HTTP/2 connection. It offers
 * operations that Vert.x lacks, such as observing every read, or closing without waiting for open
 * streams.
 */
public final class Http2Channel {
  private final ChannelHandlerContext http2;

  private Http2Channel(ChannelHandlerContext http2) {
    this.http2 = http2;
  }

  /** Returns a connection's channel, or empty for HTTP/1.1. */
  public static Optional<Http2Channel> of(HttpConnection connection) {
    return Channels.hasChannel(connection)
        ? Optional.ofNullable(
                Channels.of(connection).pipeline().context(Http2ConnectionHandler.class))
            .map(Http2Channel::new)
        : Optional.empty();
  }

  /** Returns the channel of an HTTP/2 connection from {@code HttpClientAgent.connect}. */
  public static Http2Channel ofDialled(HttpClientConnection connection) {
    return new Http2Channel(Channels.vertxHandler(connection));
  }

  /** Whether a connection of either HTTP version is open. Any thread may call this. */
  public static boolean isOpen(HttpConnection connection) {
    return Channels.hasChannel(connection) && Channels.of(connection).isOpen();
  }

  /**
   * Whether the server's GOAWAY frame guarantees that a request was not processed (RFC 9113 §8.7).
   * Call this after the request has failed.
   *
   * <p>Vert.x cannot tell: it reports only a connection's first GOAWAY, even if that is its own. A
   * graceful shutdown names the last processed stream in the second GOAWAY.
   */
  public static boolean isAboveLastStream(HttpClientRequest request) {
    Http2Connection state = stateOf(request);
    if (state == null || !state.goAwayReceived()) {
      return false;
    }
    long stream = streamId(request); // Not positive if it was too late to open a stream.
    return stream <= 0 || stream > state.local().lastStreamKnownByPeer();
  }

  /**
   * Whether a request was never sent, because its connection has used up all stream IDs (RFC 9113
   * §5.1.1). Call this after the request has failed; Vert.x 5.2.5 reports only a closed stream.
   */
  public static boolean hasFoundNoStreamId(HttpClientRequest request) {
    Http2Connection state = stateOf(request);
    return state != null
        && state.local().lastStreamCreated() == Integer.MAX_VALUE
        && streamId(request) <= 0;
  }

  /** Returns Netty's state of the request's connection, or null for HTTP/1.1. */
  private static Http2Connection stateOf(HttpClientRequest request) {
    // Get the handler from its context, because the pipeline of a closed connection is empty.
    return Channels.hasChannel(request.connection())
            && Channels.vertxHandler(request.connection()).handler()
                instanceof Http2ConnectionHandler handler
        ? handler.connection()
        : null;
  }

  /** Reads the stream ID by reflection, because it is an int in Vert.x 5.0 and a long later. */
  private static long streamId(HttpClientRequest request) {
    try {
      return ((Number) HttpClientRequest.class.getMethod("streamId").invoke(request)).longValue();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot read the stream ID in this version of Vert.x", e);
    }
  }

  /** Runs an action on the event loop whenever bytes arrive, even if only part of a frame. */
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

  /**
   * Lets large responses arrive in few round trips. Call this on the event loop, and only for a
   * connection whose responses are never paused.
   */
  public void widenResponseWindows(long requestTimeoutMillis) {
    ResponseWindows.install(http2, requestTimeoutMillis);
  }

  /** Keeps Netty's buffer of partial frames small while a large response arrives. */
  public void limitReadBuffer() {
    limitReadBuffer((Http2ConnectionHandler) http2.handler());
  }

  /**
   * By default, Netty drops the frames that it has decoded only after 16 reads. Its buffer then
   * outgrows the pool, and on Java 25 each release of such a buffer briefly stops every thread.
   */
  static void limitReadBuffer(Http2ConnectionHandler http2) {
    http2.setDiscardAfterReads(1);
  }

  /** Completes when the channel closes, without replacing the connection's close handler. */
  public Future<Void> closed() {
    return closed(http2.channel());
  }

  static Future<Void> closed(Channel channel) {
    Promise<Void> closed = Promise.promise();
    channel.closeFuture().addListener(done -> closed.complete());
    return closed.future();
  }

  /**
   * Closes the channel at once. Vert.x would first wait for the open streams, which an unresponsive
   * peer never ends.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // The close handler learns the outcome.
  public void abort() {
    http2.close();
  }
}
