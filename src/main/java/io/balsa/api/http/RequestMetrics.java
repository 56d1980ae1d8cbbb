package io.balsa.api.http;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.vertx.core.http.HttpMethod;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Counts and times requests by route, method and status. */
final class RequestMetrics {
  private static final List<HttpMethod> METHODS =
      List.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.PUT, HttpMethod.POST, HttpMethod.DELETE);
  private static final int STATUSES = 600;
  private static final Duration[] BUCKETS =
      IntStream.of(1, 2, 4, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000)
          .mapToObj(halfMillis -> Duration.ofNanos(500_000L * halfMillis))
          .toArray(Duration[]::new);

  private final MeterRegistry registry;
  // By route and method, then status: no lookup by name on the hot path.
  private final Timer[][] timers = new Timer[Route.values().length * (METHODS.size() + 1)][];

  RequestMetrics(MeterRegistry registry) {
    this.registry = registry;
  }

  void record(Route route, HttpMethod method, int status, long nanos) {
    int known = METHODS.indexOf(method);
    int row = route.ordinal() * (METHODS.size() + 1) + known + 1;
    if (timers[row] == null) {
      timers[row] = new Timer[STATUSES];
    }
    Timer timer = timers[row][status];
    if (timer == null) {
      timer = timer(route, known < 0 ? "other" : method.name(), status);
      timers[row][status] = timer;
    }
    timer.record(nanos, TimeUnit.NANOSECONDS);
  }

  private Timer timer(Route route, String method, int status) {
    return Timer.builder("balsa.http.requests")
        .description("HTTP request count and latency; for a watch, time to first byte")
        .tag("route", route.template())
        .tag("method", method)
        .tag("status", Integer.toString(status))
        .serviceLevelObjectives(BUCKETS)
        .register(registry);
  }
}
