package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RangeOptions;
import io.balsa.data.Endpoint;
import io.balsa.kit.Ports;
import io.balsa.kit.TempMember;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.load.Load;
import io.balsa.load.LoadPlan;
import io.balsa.load.Workload;
import io.balsa.net.Http2Client;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("extended")
class BenchCommandTest {
  @TempVertx private static Vertx vertx;
  @TempMember private static TestMember member;

  private static Console bench(String... arguments) {
    return Console.run(
        Stream.concat(
                Stream.of(
                    "bench",
                    "--endpoints",
                    member.url(),
                    "--seconds=1",
                    "--warm-up=0",
                    "--keys=20"),
                Stream.of(arguments))
            .toArray(String[]::new));
  }

  @ParameterizedTest
  @ValueSource(strings = {"put", "get", "mixed", "watch", "lock"})
  void measuresEachWorkload(String workload) {
    Console console = bench(workload, "--in-flight=4", "--connections=2", "--json");

    JsonObject report = new JsonObject(console.out());
    assertThat(report.getString("workload")).isEqualTo(workload);
    assertThat(report.getJsonObject("failures")).isEmpty();
    assertThat(report.getJsonObject("requests").getInteger("count")).isPositive();
    assertThat(report.containsKey("events")).isEqualTo(workload.equals("watch"));
    assertThat(console.err()).isEmpty();
    assertThat(console.exitCode()).isZero();
  }

  @Test
  void eachWatchReceivesEachWrite() {
    Console console = bench("watch", "--watches=3", "--rate=50", "--json");

    JsonObject report = new JsonObject(console.out());
    assertThat(report.getJsonObject("requests").getInteger("count")).isEqualTo(50);
    // The last events may still be on their way when the last write is answered.
    assertThat(report.getJsonObject("events").getInteger("count")).isBetween(100, 150);
  }

  @Test
  void deletesItsKeysAndNoOthers() {
    member.client().put("balsa-bench/notes", Buffer.buffer("mine")).await();

    bench("mixed", "--value-size=0", "--keys=10001");

    RangeOptions all = new RangeOptions().setKeysOnly(true);
    assertThat(member.client().range(all).await().items())
        .extracting(item -> item.key().toString())
        .containsExactly("balsa-bench/notes");
  }

  /** No key can be chosen among none. */
  @Test
  void anExceptionOnAnEventLoopEndsTheMeasurement() {
    List<Endpoint> endpoints = List.of(Endpoint.parse(member.url()).orElseThrow());
    LoadPlan plan = new LoadPlan(Workload.PUT, endpoints, 1, 1, 0, 0, 8, 0, 0, false, 0, 20);

    try (Load load = new Load(vertx, Http2Client.socketOptions(null, null), plan, null)) {
      assertThatThrownBy(() -> load.run(progress -> {}))
          .hasCauseInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void printsATable() {
    Console console = bench("get");

    assertThat(console.out().lines().findFirst().orElse(""))
        .matches(" +COUNT +PER SECOND +P50 MS +P90 MS +P99 MS +P99.9 MS +MAX MS");
    assertThat(console.out()).contains("\nrequests  ").hasLineCount(2);
    assertThat(console.exitCode()).isZero();
  }

  @Test
  void refusesWhatItCannotMeasure() {
    assertThat(bench("pull"))
        .isEqualTo(
            new Console(
                2, "", "balsa: WORKLOAD \"pull\": must be put, get, mixed, watch or lock\n"));
    assertThat(bench("put", "--in-flight=0").err())
        .isEqualTo("balsa: --in-flight \"0\": must be from 1 to 100000\n");
    String closed = Ports.freeUrl();
    assertThat(Console.run("bench", "put", "--endpoints", closed))
        .isEqualTo(new Console(1, "", "balsa: " + closed + " does not respond: cannot connect\n"));
  }
}
