package io.balsa.api.http;

import io.balsa.port.EventLoopState;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;

/** Serves metrics and health checks on one event loop, and refuses everything else. */
public final class MetricsApi implements Handler<HttpServerRequest> {
  private final HttpRouter router;
  private final OriginPolicy origins;

  /** Must be called on the event loop that it will serve. */
  public MetricsApi(EventLoopState loop) {
    RequestMetrics metrics = new RequestMetrics(loop.options().registry());
    this.router = HttpRouter.ofMetrics(loop, metrics);
    this.origins = new OriginPolicy(loop, metrics);
  }

  @Override
  public void handle(HttpServerRequest request) {
    if (origins.admits(request)) {
      router.handle(request);
    }
  }
}
