package io.balsa.api.http;

import io.balsa.port.LatencyHistogram;
import io.balsa.port.PortMetrics;
import io.vertx.core.http.HttpMethod;
import java.util.List;

/** Counts and times requests by route, method and status. */
final class RequestMetrics {
  private static final List<HttpMethod> METHODS =
      List.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.PUT, HttpMethod.POST, HttpMethod.DELETE);
  private static final int STATUSES = 600;

  private final PortMetrics port;
  // By route and method, then status: no lookup by name on the hot path.
  private final LatencyHistogram[][] latencies =
      new LatencyHistogram[Route.values().length * (METHODS.size() + 1)][];

  RequestMetrics(PortMetrics port) {
    this.port = port;
  }

  void record(Route route, HttpMethod method, int status, long nanos) {
    int known = METHODS.indexOf(method);
    int row = route.ordinal() * (METHODS.size() + 1) + known + 1;
    if (latencies[row] == null) {
      latencies[row] = new LatencyHistogram[STATUSES];
    }
    LatencyHistogram latency = latencies[row][status];
    if (latency == null) {
      latency = series(route, known < 0 ? "other" : method.name(), status);
      latencies[row][status] = latency;
    }
    latency.record(nanos, System.nanoTime());
  }

  private LatencyHistogram series(Route route, String method, int status) {
    return port.httpLatency(
        List.of("method", method, "route", route.template(), "status", Integer.toString(status)));
  }
}
