package io.balsa.port.netty;

import static io.balsa.bus.Steps.ifSucceeded;

import io.netty.channel.Channel;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerConfig;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.impl.tcp.TcpHttpServer;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.PromiseInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.SocketAddress;
import java.time.Duration;
import java.util.List;

/**
 * An HTTP server that accepts connections only while it has an event loop for them. Vert.x adds the
 * loop after it begins to bind the port, and removes it before it closes the port. A connection
 * that arrived in between would be dropped, and Netty would log a stack trace.
 */
final class OrderlyServer extends TcpHttpServer {
  private final VertxInternal vertx;
  private final List<Channel> listening;
  private final Runnable accept;

  /**
   * @param listening gets the port, which does not accept yet, if this is the server that binds it
   * @param accept begins to accept connections
   */
  OrderlyServer(
      VertxInternal vertx, HttpServerOptions options, List<Channel> listening, Runnable accept) {
    super(
        vertx,
        new HttpServerConfig(options),
        options.isSsl() ? options.getSslOptions().copy() : null,
        options.getSslEngineOptions(),
        null,
        false);
    this.vertx = vertx;
    this.listening = listening;
    this.accept = accept;
  }

  @Override
  public synchronized Future<HttpServer> listen(ContextInternal context, SocketAddress address) {
    return super.listen(context, address).andThen(ifSucceeded(bound -> accept.run()));
  }

  @Override
  public Future<Void> shutdown(Duration timeout) {
    return closePort().transform(closed -> super.shutdown(timeout));
  }

  /** Closes the port, if this is the server that bound it. Any thread. */
  Future<?> closePort() {
    return Future.join(listening.stream().filter(Channel::isOpen).map(this::close).toList());
  }

  private Future<Void> close(Channel port) {
    PromiseInternal<Void> closed = vertx.promise();
    port.close().addListener(closed);
    return closed.future();
  }
}
