package io.balsa.spring;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaStore;
import io.balsa.kit.TempVertx;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Tests health details and gauges with scripted statuses, which a real member of this release
 * cannot produce on demand.
 */
class ReportedStatusTest {
  @TempVertx private Vertx vertx;
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final JsonObject status =
      JsonObject.of("self", JsonObject.of("id", "a1", "name", "n1"), "revision", 7, "version", "1");

  @Test
  void showsForeignMembers() {
    JsonObject foreign = JsonObject.of("peerClusterId", "c2", "name", "x1");
    status.put("failuresTolerated", 2).put("foreignMembers", JsonArray.of(foreign));

    afterASample(
        details -> {
          assertThat(details)
              .containsEntry(
                  "foreignMembers", List.of(Map.of("peerClusterId", "c2", "name", "x1")));
          assertThat(gauge("balsa.foreign.members")).isEqualTo(1);
        });
  }

  @Test
  void scheduledBackupsAreInTwoGauges() {
    status.put("backups", JsonObject.of("lastMillis", 1_800_000_000_000L, "failures", 3));

    afterASample(
        details -> {
          assertThat(gauge("balsa.backup.last.timestamp")).isEqualTo(1_800_000_000);
          assertThat(gauge("balsa.backup.failures")).isEqualTo(3);
        });
  }

  @Test
  void anEarlierReleaseHasNoFigures() {
    afterASample(
        details -> {
          assertThat(details).containsKey("member").doesNotContainKey("failuresTolerated");
          assertThat(gauge("balsa.failures.tolerated")).isNaN();
          assertThat(gauge("balsa.silent.members")).isNaN();
          assertThat(gauge("balsa.foreign.members")).isNaN();
          assertThat(gauge("balsa.backup.last.timestamp")).isNaN();
          assertThat(gauge("balsa.backup.failures")).isNaN();
        });
  }

  private void afterASample(Consumer<Map<String, Object>> checkDetails) {
    var server = vertx.createHttpServer().requestHandler(this::answer).listen(0, "127.0.0.1");
    try (BalsaStore balsa = BalsaStore.connect("http://127.0.0.1:" + server.await().actualPort());
        StatusMetrics metrics = new StatusMetrics(balsa)) {
      metrics.bindTo(registry);
      until(() -> gauge("balsa.revision") == 7);
      checkDetails.accept(new QuorumProbe(balsa, Duration.ofSeconds(30), null).run().details());
    }
  }

  private void answer(HttpServerRequest request) {
    if (request.path().equals("/v1/status")) {
      request.response().putHeader("Content-Type", "application/json").end(status.encode());
    } else {
      JsonObject problem =
          JsonObject.of(
              "type",
              "urn:balsa:problem:key-not-found",
              "status",
              404,
              "detail",
              "no key",
              "outcome",
              "refused");
      request
          .response()
          .setStatusCode(404)
          .putHeader("Content-Type", "application/problem+json")
          .end(problem.encode());
    }
  }

  private double gauge(String name) {
    return registry.get(name).gauge().value();
  }
}
