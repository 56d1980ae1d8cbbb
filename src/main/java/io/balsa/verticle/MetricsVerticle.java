package io.balsa.verticle;

import io.balsa.api.http.HttpApi;
import io.balsa.bus.Addresses;
import io.balsa.bus.PassThroughCodec;
import io.balsa.bus.ReplicaClient;
import io.balsa.data.Endpoint;
import io.balsa.net.ListenAddresses;
import io.balsa.port.ApiOptions;
import io.balsa.port.EventLoopState;
import io.balsa.port.LazyApi;
import io.balsa.port.netty.ClientServer;
import io.balsa.port.netty.HeapSockets;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The addresses for metrics and health checks only. Orchestrators and monitors reach them without
 * the certificate that the client port may ask for.
 */
final class MetricsVerticle extends VerticleBase {
  private final ApiOptions options;
  private final List<Endpoint> listen;
  private final Addresses addresses;
  private final boolean isLazy;
  private final List<HttpServer> servers = new ArrayList<>();
  private EventLoopState loop;

  /**
   * Shows the member at {@code addresses}.
   *
   * @param options of the client port, whose metrics are shown
   * @param listen without TLS
   * @param isLazy whether the API is loaded at its first request, and not before the port opens
   */
  MetricsVerticle(ApiOptions options, List<Endpoint> listen, Addresses addresses, boolean isLazy) {
    this.isLazy = isLazy;
    this.options = options;
    this.listen = listen;
    this.addresses = addresses;
  }

  @Override
  public Future<?> start() {
    PassThroughCodec.register(vertx);
    loop = EventLoopState.of(vertx, options, new ReplicaClient(vertx, addresses));
    LazyApi http = new LazyApi(vertx, () -> HttpApi.monitoring(loop));
    return isLazy ? listen(http) : http.load().compose(done -> listen(http));
  }

  private Future<?> listen(LazyApi http) {
    HttpServerOptions server =
        new HttpServerOptions()
            .setIdleTimeoutUnit(TimeUnit.MILLISECONDS)
            .setIdleTimeout(Math.toIntExact(options.timeouts().idleMillis()));
    List<Future<HttpServer>> listening = new ArrayList<>();
    for (Endpoint address : listen) {
      servers.add(
          HeapSockets.server(vertx, server)
              .connectionHandler(loop::connected)
              .requestHandler(http)
              .invalidRequestHandler(ClientServer::refuseMalformed));
      listening.add(
          ListenAddresses.listen(
              vertx,
              servers.get(servers.size() - 1),
              address.host(),
              address.port(),
              addresses.prefix() + " metrics",
              "change listen-metrics-urls"));
    }
    return Future.all(listening);
  }

  @Override
  public Future<?> stop() {
    return Future.join(servers.stream().map(HttpServer::close).toList())
        .eventually(loop.replica()::close);
  }
}
