package io.balsa.port.netty;

import static io.balsa.bus.Steps.ifSucceeded;

import io.netty.channel.Channel;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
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
 * Extends Vert.x's HTTP server to avoid dropping connections that arrive while it starts or stops.
 *
 * <p>Vert.x registers the server's event loop only after it starts binding the port, and removes
 * the loop before it closes the port. A connection that arrived in either gap would be dropped, and
 * Netty would log a stack trace. This server accepts connections only while the loop is registered.
 */
final class OrderlyServer extends TcpHttpServer {
  private final VertxInternal vertx;
  private final List<Channel> listening;
  private final Runnable accept;

  /**
   * Creates a server that is not listening yet.
   *
   * @param listening receives the listening channel, not yet accepting, if this server binds the
   *     port
   * @param accept starts accepting connections
   */
  OrderlyServer(Vertx vertx, HttpServerOptions options, List<Channel> listening, Runnable accept) {
    super(
        (VertxInternal) vertx,
        new HttpServerConfig(options),
        options.isSsl() ? options.getSslOptions().copy() : null,
        options.getSslEngineOptions(),
        null,
        false);
    this.vertx = (VertxInternal) vertx;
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

  /** Closes the port, if this is the server that bound it. Any thread may call this. */
  Future<?> closePort() {
    return Future.join(listening.stream().filter(Channel::isOpen).map(this::close).toList());
  }

  private Future<Void> close(Channel port) {
    PromiseInternal<Void> closed = vertx.promise();
    port.close().addListener(closed);
    return closed.future();
  }
}
