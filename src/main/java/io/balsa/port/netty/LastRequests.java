package io.balsa.port.netty;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.impl.ShutdownEvent;
import java.util.concurrent.TimeUnit;

/**
 * Lets clients of HTTP/1.1 leave a server that stops. Vert.x closes a connection without a request
 * at once, and a client whose request was on its way cannot know whether it was served. So
 * connections stay for a moment after the port is closed, and the next answer on each is its last.
 * {@link LastStreams} does this for HTTP/2.
 */
final class LastRequests extends ChannelDuplexHandler {
  /** Longer than writes pause while another member takes over the lead. */
  private static final long STAY_MILLIS = 500;

  private boolean leaving;

  private LastRequests() {}

  /** The handler for a new connection, in front of that of Vert.x. */
  static ChannelHandler of(HttpConnection connection) {
    return connection.protocolVersion() == HttpVersion.HTTP_2
        ? new LastStreams(connection, STAY_MILLIS)
        : new LastRequests();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ShutdownEvent && !leaving) {
      leaving = true;
      context
          .executor()
          .schedule(
              () -> context.fireUserEventTriggered(event), STAY_MILLIS, TimeUnit.MILLISECONDS);
    } else {
      context.fireUserEventTriggered(event);
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    boolean isAnswer =
        !(message instanceof HttpResponse response
            && response.status().codeClass() == HttpStatusClass.INFORMATIONAL);
    ChannelPromise written = promise;
    if (leaving && isAnswer && message instanceof HttpResponse response) {
      response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    }
    if (leaving && isAnswer && message instanceof LastHttpContent) {
      written = promise.unvoid();
      written.addListener(ChannelFutureListener.CLOSE);
    }
    context.write(message, written);
  }
}
