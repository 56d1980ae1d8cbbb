package io.balsa.micrometer;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestJobs;
import io.balsa.kit.TestMember;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the gauges of a Vert.x application against real members. */
class BalsaMetricsTest {
  @TempMember(small = true)
  private static TestMember member;

  private final MeterRegistry registry = new SimpleMeterRegistry();

  @BeforeAll
  static void runJobs() {
    member.awaitReady();
    TestJobs jobs = new TestJobs(member.client());
    jobs.succeed("report");
    jobs.fail("export", 3, "no disk");
    await(jobs.job("report").pause());
  }

  private static BalsaClient httpClient(Vertx vertx) {
    return BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(List.of(member.url())));
  }

  static Stream<BalsaClient> remoteClients() {
    return Stream.of(httpClient(member.vertx()), BalsaClient.onEventBus(member.vertx(), 7_000));
  }

  /** Returns NaN if the gauge does not exist. */
  private double value(String name, String... tags) {
    Gauge gauge = registry.find(name).tags(tags).gauge();
    return gauge == null ? Double.NaN : gauge.value();
  }

  private void awaitSamples() {
    until(
        "both groups are sampled",
        () ->
            value("balsa.has.leader") == 1
                && value("balsa.job.warning", "name", "report", "warning", "blocked") == 0);
  }

  @Test
  void aMemberHasTheGaugesOfTheManual() {
    try (BalsaMetrics metrics = BalsaMetrics.of(member.balsa())) {
      metrics.bindTo(registry);
      awaitSamples();

      assertThat(registry.getMeters().stream().map(meter -> meter.getId().getName()).distinct())
          .containsExactlyInAnyOrder(
              "balsa.warnings",
              "balsa.values.bad",
              "balsa.failures.tolerated",
              "balsa.silent.members",
              "balsa.foreign.members",
              "balsa.backup.last.timestamp",
              "balsa.backup.failures",
              "balsa.has.leader",
              "balsa.is.leader",
              "balsa.term",
              "balsa.revision",
              "balsa.keys",
              "balsa.quota.usage",
              "balsa.jobs",
              "balsa.jobs.warned",
              "balsa.job.warning",
              "balsa.job.running",
              "balsa.job.paused",
              "balsa.job.pause.timestamp",
              "balsa.job.last.success.timestamp",
              "balsa.job.last.success.duration",
              "balsa.job.failures",
              "balsa.job.missed");
      assertThat(value("balsa.is.leader")).isOne();
      assertThat(value("balsa.failures.tolerated")).isZero();
      assertThat(value("balsa.jobs")).isEqualTo(2);
      assertThat(value("balsa.job.failures", "name", "export")).isEqualTo(3);
      assertThat(value("balsa.job.warning", "name", "export", "warning", "failing")).isOne();
      assertThat(value("balsa.job.last.success.timestamp", "name", "export")).isNaN();
      assertThat(value("balsa.job.paused", "name", "report")).isOne();
      assertThat(value("balsa.job.last.success.timestamp", "name", "report"))
          .isBetween(1e9, value("balsa.job.pause.timestamp", "name", "report") + 1);

      double keys = value("balsa.keys");
      await(member.client().put("another", "key"));
      until("the next sample", () -> value("balsa.keys") == keys + 1);
    }
    assertThat(registry.getMeters()).isEmpty();
  }

  @Test
  void aClientThatWorksPartitionsHasTheirGauges() {
    BalsaClient client = httpClient(member.vertx());
    CountDownLatch unworked = new CountDownLatch(3);
    client
        .partitions("feed", 3)
        .whileOwning(
            scope -> {
              unworked.countDown();
              return scope.cancelled();
            });
    until("all partitions are worked", () -> unworked.getCount() == 0);

    try (BalsaMetrics metrics = BalsaMetrics.of(client)) {
      metrics.bindTo(registry);

      until("a sample", () -> value("balsa.partitions.owned", "name", "feed") == 3);
      until("a sample", () -> value("balsa.partitions.unworked", "name", "feed") == 0);
    } finally {
      await(client.close());
    }
  }

  @ParameterizedTest
  @MethodSource("remoteClients")
  void aClientHasAllGaugesButTheLeaders(BalsaClient client) {
    try (BalsaMetrics metrics = BalsaMetrics.of(client)) {
      metrics.bindTo(registry);
      awaitSamples();

      assertThat(registry.find("balsa.is.leader").gauge()).isNull();
      assertThat(value("balsa.job.failures", "name", "export")).isEqualTo(3);
    }
  }

  @Test
  void theNewestBinderIsShownUntilItsMemberStops(@TempDir Path directory) {
    TestMember empty =
        TestMember.start(
            member.vertx(), TestMember.small(directory).setName("empty").setEventBus("off"));
    try (BalsaMetrics older = BalsaMetrics.of(member.balsa())) {
      older.bindTo(registry);
      awaitSamples();
      Set<Thread> before = samplingThreads();

      BalsaMetrics.of(empty.balsa()).bindTo(registry);
      until("the newer binder is shown", () -> value("balsa.jobs") == 0);
      assertThat(registry.find("balsa.job.failures").gauges()).isEmpty();

      empty.stop();
      until("the older binder is shown", () -> value("balsa.jobs") == 2);
      until("the newer threads have ended", () -> before.containsAll(samplingThreads()));
    }
  }

  @Test
  void aBinderClosesItselfIfItsVertxIsClosed() {
    Vertx vertx = Vertx.vertx();
    List<BalsaMetrics> binders =
        List.of(
            BalsaMetrics.of(httpClient(vertx)),
            BalsaMetrics.of(BalsaClient.onEventBus(vertx, 7_000)));
    await(vertx.close());

    binders.forEach(metrics -> metrics.bindTo(registry));

    until("the gauges are removed", () -> registry.getMeters().isEmpty());
  }

  private static Set<Thread> samplingThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().matches("balsa-(job-)?metrics"))
        .collect(Collectors.toSet());
  }
}
