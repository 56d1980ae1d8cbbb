package io.balsa.cli.server;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.SpanCollector;
import io.balsa.cli.SpanCollector.Span;
import io.balsa.config.ProcessConfig;
import io.balsa.kit.Await;
import io.balsa.kit.Http;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.verticle.trace.Traces;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members that send their spans to a collector. */
class TraceExportTest {
  private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
  private static final String CLIENT = "b7ad6b7169203331";
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final List<Integer> ports = new ArrayList<>();
  @TempDir private Path directory;
  @TempVertx private Vertx untraced;

  @AfterEach
  void forget() {
    GlobalOpenTelemetry.resetForTest();
  }

  private void startThree(Vertx vertx) {
    TestMember.start(
            vertx,
            TestMember.cluster(3, directory, dir -> TestMember.options(dir).setEventBus("off")))
        .forEach(member -> ports.add(member.port()));
  }

  private static HttpResponse<String> send(int port, String path, String value, String parent) {
    return value == null
        ? Http.get(port, path)
        : Http.send("PUT", "http://127.0.0.1:" + port + path, value, "traceparent", parent);
  }

  private int followersPort() {
    return Await.value(
        "a follower that knows its leader",
        LIMIT,
        () ->
            ports.stream()
                .filter(
                    port -> {
                      JsonObject status =
                          new JsonObject(send(port, "/v1/status", null, null).body());
                      JsonObject leader = status.getJsonObject("leader");
                      return leader != null && !leader.equals(status.getJsonObject("self"));
                    })
                .findFirst());
  }

  @Test
  @Tag("extended")
  void aPutIsOneTraceOverThreeMembers() throws Exception {
    SpanCollector collector = new SpanCollector(untraced);
    TraceExport export =
        TraceExport.start(Optional.of(new ProcessConfig.Tracing(collector.endpoint(), 0)), "three");
    Vertx vertx = Vertx.vertx(export.applyTo(new VertxOptions()));
    startThree(vertx);
    int port = followersPort();

    assertThat(send(port, "/v1/kv/a", "1", "00-" + TRACE + "-" + CLIENT + "-01").statusCode())
        .isEqualTo(200);
    assertThat(send(port, "/v1/kv/untraced", "1", null).statusCode()).isEqualTo(200);
    for (int each : ports) { // It is applied everywhere, and so all spans have ended.
      until(
          "the write is on " + each,
          () ->
              send(each, "/v1/kv/untraced?consistency=serializable", null, null).statusCode()
                  == 200);
    }
    await(vertx.close());
    export.close();

    List<Span> trace = collector.of(TRACE);
    Map<String, List<Span>> byName = trace.stream().collect(Collectors.groupingBy(Span::name));
    assertThat(byName).containsOnlyKeys("PUT", "balsa write", "balsa sync", "balsa apply");
    Span request = byName.get("PUT").get(0);
    Span write = byName.get("balsa write").get(0);
    assertThat(request.parentId()).isEqualTo(CLIENT);
    assertThat(request.instance()).isEqualTo("three");
    assertThat(write.parentId()).isEqualTo(request.spanId());
    for (String stage : List.of("balsa sync", "balsa apply")) {
      assertThat(byName.get(stage))
          .hasSize(3)
          .allMatch(span -> span.parentId().equals(write.spanId()))
          .extracting(span -> span.attributes().get("balsa.member"))
          .doesNotHaveDuplicates();
    }
    assertThat(trace).hasSize(8);
    assertThat(collector.all()).as("others are not sampled").hasSize(8);
  }

  @Test
  void withoutACollectorNothingIsTraced() throws Exception {
    Vertx vertx =
        Vertx.vertx(TraceExport.start(Optional.empty(), "n1").applyTo(new VertxOptions()));
    try {
      assertThat(Traces.of(vertx, 1)).isNull();
    } finally {
      await(vertx.close());
    }
  }
}
