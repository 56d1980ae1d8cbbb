package io.balsa.internals;

import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetSocket;

/** Looks beneath Vert.x's TCP sockets. */
public final class Sockets {
  private Sockets() {}

  /** Returns the place of Vert.x's own handler in a socket's Netty pipeline. */
  public static ChannelHandlerContext vertxHandler(NetSocket socket) {
    return ((NetSocketInternal) socket).channelHandlerContext();
  }

  /**
   * Whether a failure means that a connection was closed. If that happens before HTTP/2 has
   * exchanged its settings, Vert.x reports a constant that has no type of its own.
   */
  public static boolean isClosed(Throwable failure) {
    return failure instanceof HttpClosedException
        || NetSocketInternal.CLOSED_EXCEPTION.equals(failure);
  }
}
