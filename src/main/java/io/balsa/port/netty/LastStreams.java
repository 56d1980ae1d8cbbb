package io.balsa.port.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import java.util.concurrent.TimeUnit;

/**
 * Lets clients of HTTP/2 leave a server that stops (RFC 9113 §6.8). A first GOAWAY refuses no
 * stream, so requests that are on their way are still served. That of Vert.x, with the last stream,
 * follows after a round trip.
 */
final class LastStreams extends ChannelInboundHandlerAdapter {
  private static final Buffer PING = Buffer.buffer("good bye"); // Eight bytes, RFC 9113 §6.7.
  private static final int GOAWAY_PAYLOAD_BYTES = 8;

  private final HttpConnection connection;
  private final long waitMillisMax;
  private boolean isLeaving;
  private boolean isPassedOn;

  /**
   * A handler in front of the connection's own.
   *
   * @param waitMillisMax for a client that does not answer the ping
   */
  LastStreams(HttpConnection connection, long waitMillisMax) {
    this.connection = connection;
    this.waitMillisMax = waitMillisMax;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (!Channels.isShutdown(event) || isLeaving) {
      context.fireUserEventTriggered(event);
      return;
    }
    isLeaving = true;
    context.writeAndFlush(goAway(context));
    Runnable passOn =
        () -> {
          if (!isPassedOn) {
            isPassedOn = true;
            context.fireUserEventTriggered(event);
          }
        };
    context.executor().schedule(passOn, waitMillisMax, TimeUnit.MILLISECONDS);
    connection.ping(PING).onComplete(pong -> context.executor().execute(passOn));
  }

  /** As bytes: Vert.x closes an idle connection as soon as it has sent a GOAWAY itself. */
  private static ByteBuf goAway(ChannelHandlerContext context) {
    return context
        .alloc()
        .buffer()
        .writeMedium(GOAWAY_PAYLOAD_BYTES)
        .writeByte(Http2FrameTypes.GO_AWAY)
        .writeByte(0) // No flags.
        .writeInt(0) // For the whole connection.
        .writeInt(Integer.MAX_VALUE)
        .writeInt((int) Http2Error.NO_ERROR.code());
  }
}
