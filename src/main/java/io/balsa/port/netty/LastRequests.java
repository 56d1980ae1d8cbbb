package io.balsa.port.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpVersion;
import java.util.concurrent.TimeUnit;

/**
 * Lets clients of HTTP/1.1 leave a server that stops. Vert.x closes a connection without a request
 * at once, and a client whose request was on its way cannot know whether it was served. So
 * connections stay for a moment after the port is closed, and the next answer on each is its last.
 * {@link LastStreams} does this for HTTP/2.
 */
final class LastRequests extends ChannelDuplexHandler {
  private final long stayMillis;
  private Object shutdown; // The event of Vert.x; null until the server stops.
  private boolean isLastAnswer;

  private LastRequests(long stayMillis) {
    this.stayMillis = stayMillis;
  }

  /** Call this for a connection that was just accepted: its first request may be on its way. */
  static void install(Channel accepted, long stayMillis) {
    accepted.pipeline().addFirst(new LastRequests(stayMillis));
  }

  /** Once the version of HTTP is known, puts its handler in front of that of Vert.x. */
  static void reinstall(HttpConnection connection, ChannelHandlerContext vertx) {
    ChannelPipeline pipeline = vertx.pipeline();
    LastRequests first = pipeline.remove(LastRequests.class);
    pipeline.addBefore(
        vertx.name(),
        null,
        connection.protocolVersion() == HttpVersion.HTTP_2
            ? new LastStreams(connection, first.stayMillis)
            : new LastRequests(first.stayMillis));
    if (first.shutdown != null) {
      pipeline.fireUserEventTriggered(first.shutdown);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (Channels.isShutdown(event) && shutdown == null) {
      shutdown = event;
      context
          .executor()
          .schedule(() -> context.fireUserEventTriggered(event), stayMillis, TimeUnit.MILLISECONDS);
    } else {
      context.fireUserEventTriggered(event);
    }
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    ChannelPromise written = promise;
    if (shutdown != null
        && message instanceof HttpResponse response
        && response.status().codeClass() != HttpStatusClass.INFORMATIONAL) {
      isLastAnswer = true;
      response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    }
    if (isLastAnswer && message instanceof LastHttpContent) {
      written = promise.unvoid();
      written.addListener(ChannelFutureListener.CLOSE);
    }
    context.write(message, written);
  }
}
