package io.balsa.port.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.vertx.core.http.impl.CleanableHttpServer;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.http.HttpServerInternal;
import java.util.List;

/** An HTTP server that can close its port and keep its connections. */
public final class PortServer extends CleanableHttpServer {
  private final List<Channel> listening;

  PortServer(VertxInternal vertx, HttpServerInternal server, List<Channel> listening) {
    super(vertx, server);
    this.listening = listening;
  }

  /**
   * Begins to close the port, if this is the server that bound it. Vert.x does that only after the
   * last server of a shared port has stopped, and drops what it accepts meanwhile. Any thread.
   */
  public void closePort() {
    for (Channel port : listening) {
      port.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }
  }
}
