package io.balsa.verticle;

import io.balsa.api.etcd.EtcdApi;
import io.balsa.api.http.HttpApi;
import io.balsa.api.http.RebindingGuard;
import io.balsa.port.EventLoopState;
import io.balsa.port.InboundCall;
import io.balsa.port.LazyApi;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;
import java.util.function.Predicate;

/**
 * Routes each request on the client port to Balsa's HTTP API, the etcd gRPC API or etcd's JSON
 * gateway, and loads those APIs on demand. Each event loop has its own instance.
 */
final class ClientApis implements Handler<HttpServerRequest> {
  private static final String GATEWAY_PREFIX = "/v3"; // Matches /v3/ and /v3beta/.

  private final EventLoopState loop;
  private final LazyApi http;
  private final LazyApi grpc;
  private final LazyApi json;
  private volatile EtcdApi etcd; // Null until it is loaded.
  private volatile Predicate<HttpServerRequest> gateway = request -> false;

  ClientApis(EventLoopState loop) {
    this.loop = loop;
    this.http = new LazyApi(loop.vertx(), this::buildHttp);
    this.grpc = new LazyApi(loop.vertx(), this::buildGrpc);
    this.json = new LazyApi(loop.vertx(), this::load, this::buildJson);
  }

  /** Loads all but the JSON gateway, which few clients use. */
  Future<?> load() {
    return http.load().compose(done -> grpc.load());
  }

  private Handler<HttpServerRequest> buildHttp() {
    return RebindingGuard.around(loop, new HttpApi(loop, request -> gateway.test(request)));
  }

  private Handler<HttpServerRequest> buildGrpc() {
    etcd = new EtcdApi(loop);
    return etcd;
  }

  /**
   * Enables the JSON gateway. Its requests go through the HTTP API, which checks their origin
   * first.
   */
  private Handler<HttpServerRequest> buildJson() {
    gateway = etcd.gateway()::serve;
    return http;
  }

  @Override
  public void handle(HttpServerRequest request) {
    if (InboundCall.isGrpc(request)) {
      grpc.handle(request);
    } else if (request.path() != null && request.path().startsWith(GATEWAY_PREFIX)) {
      json.handle(request);
    } else {
      http.handle(request);
    }
  }
}
