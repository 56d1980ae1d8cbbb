package io.balsa.port.netty;

import io.vertx.core.http.impl.CleanableHttpServer;
import io.vertx.core.internal.VertxInternal;

/** An HTTP server that can close its port and keep its connections. */
public final class PortServer extends CleanableHttpServer {
  private final OrderlyServer server;

  PortServer(VertxInternal vertx, OrderlyServer server) {
    super(vertx, server);
    this.server = server;
  }

  /**
   * Begins to close the port, if this is the server that bound it. Vert.x does that only after the
   * last server of a shared port has stopped, and drops what it accepts meanwhile. Any thread.
   */
  public void closePort() {
    server.closePort();
  }
}
