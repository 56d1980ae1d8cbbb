package io.balsa.cost;

import static io.balsa.cost.Metric.ALLOCATED_BYTES;
import static io.balsa.cost.Metric.CLIENT_BYTES;
import static io.balsa.cost.Metric.LOG_ENTRIES;
import static io.balsa.cost.Metric.PEER_BYTES;
import static io.balsa.cost.Metric.REQUESTS;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the rows of the benchmark, prints their costs, and fails a row whose cost grows too fast.
 *
 * <p>A row runs three times, each time on a new cluster in this JVM: at n to load the classes, at n
 * again, and at 10n. Choose n so that the row takes a second or two.
 */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "it reads the written bytes from /proc")
abstract class GrowthBenchmark {
  private static final int SCALE = Integer.getInteger("growth.scale", 1);

  /**
   * The judged metrics, each with an allowance for what timers add to it on a slow machine. Written
   * bytes are not judged, because a member prepares its log segments in the background.
   */
  private static final Map<Metric, Long> ALLOWANCES =
      Map.of(
          ALLOCATED_BYTES, 3_000_000L,
          REQUESTS, 30L,
          LOG_ENTRIES, 30L,
          CLIENT_BYTES, 20_000L,
          PEER_BYTES, 50_000L);

  @TempVertx private Vertx vertx;
  @TempDir private Path directory;
  private String row;

  @BeforeAll
  static void printHeadings() {
    print("row, with its costs at n and 10n", "setup", "n", metric -> metric.heading);
  }

  @BeforeEach
  void nameRow(TestInfo test) {
    row = test.getTestMethod().orElseThrow().getName();
  }

  /** Checks work on n things, which may cost 20 times as much at 10n. Returns the cost at 10n. */
  Cost linear(Setup setup, int n, Scenario scenario) throws Exception {
    return check(20, setup, n * SCALE, scenario);
  }

  /** Checks fixed work beside n things, which may cost twice as much at 10n. Returns that cost. */
  Cost flat(Setup setup, int n, Scenario scenario) throws Exception {
    return check(2, setup, n * SCALE, scenario);
  }

  private Cost check(int factorMax, Setup setup, int n, Scenario scenario) throws Exception {
    measure(setup, n, scenario);
    Cost small = measure(setup, n, scenario);
    Cost large = measure(setup, 10 * n, scenario);
    print(
        row,
        setup,
        n,
        metric ->
            small.total(metric) / metric.printedUnit
                + " > "
                + large.total(metric) / metric.printedUnit);
    Stream<Metric> tooFast =
        Stream.of(Metric.values())
            .filter(ALLOWANCES::containsKey)
            .filter(
                each -> large.total(each) > factorMax * small.total(each) + ALLOWANCES.get(each));
    assertThat(tooFast.map(each -> each + " " + small.total(each) + " to " + large.total(each)))
        .as("%s: costs that grow more than %d times from n = %d to 10n", setup, factorMax, n)
        .isEmpty();
    return large;
  }

  private Cost measure(Setup setup, int n, Scenario scenario) throws Exception {
    try (Deployment cluster =
        new Deployment(vertx, Files.createTempDirectory(directory, "run"), setup)) {
      return Cost.of(cluster, n, scenario.prepare(cluster, n));
    }
  }

  private static void print(String row, Object setup, Object n, Function<Metric, String> cell) {
    String cells = Stream.of(Metric.values()).map(cell).map("%18s"::formatted).collect(joining());
    System.out.printf("%-44s %-16s %6s%s%n", row, setup, n, cells);
  }
}
