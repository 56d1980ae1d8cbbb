package io.balsa.port.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.impl.UnpooledHttpClientConnection;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.core.net.impl.ShutdownEvent;

/** Finds the Netty channel beneath a Vert.x connection. */
final class Channels {
  private Channels() {}

  /** Whether a connection has a channel of its own, and does not wrap another connection. */
  static boolean hasChannel(HttpConnection connection) {
    return connection instanceof ConnectionBase;
  }

  static Channel of(HttpConnection connection) {
    return vertxHandler(connection).channel();
  }

  /** Returns the place of Vert.x's own handler in the channel's pipeline. */
  static ChannelHandlerContext vertxHandler(HttpConnection connection) {
    // Only members have unpooled connections. Clients may run on Vert.x 5.0, which cannot unwrap
    // one.
    return connection instanceof ConnectionBase base
        ? base.channelHandlerContext()
        : ((UnpooledHttpClientConnection) connection).unwrap().channelHandlerContext();
  }

  /** Whether an event in a pipeline tells Vert.x's handler that its server is stopping. */
  static boolean isShutdown(Object event) {
    return event instanceof ShutdownEvent;
  }
}
