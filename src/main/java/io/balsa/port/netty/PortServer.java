package io.balsa.port.netty;

import io.vertx.core.Vertx;
import io.vertx.core.http.impl.CleanableHttpServer;
import io.vertx.core.internal.VertxInternal;

/**
 * Extends Vert.x's HTTP server so that it can stop listening while its existing connections stay
 * open. A stopping member uses this to refuse new connections while requests in flight finish.
 */
public final class PortServer extends CleanableHttpServer {
  private final OrderlyServer server;

  PortServer(Vertx vertx, OrderlyServer server) {
    super((VertxInternal) vertx, server);
    this.server = server;
  }

  /**
   * Starts closing the port, if this is the server that bound it. Vert.x would close a shared port
   * only after its last server has stopped, and would drop the connections accepted meanwhile. Any
   * thread may call this.
   */
  public void closePort() {
    server.closePort();
  }
}
