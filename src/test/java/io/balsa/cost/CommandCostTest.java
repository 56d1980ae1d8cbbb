package io.balsa.cost;

import static io.balsa.cost.Calls.fill;
import static io.balsa.cost.Setup.HTTP;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.Console;
import org.junit.jupiter.api.Test;

/** The rows for the commands of {@code balsa} that handle a whole store. */
class CommandCostTest extends GrowthBenchmark {
  @Test
  void getOfAPrefix() throws Exception {
    linear(
        HTTP,
        2_000,
        (cluster, n) -> {
          fill(cluster.local(), n);
          return () -> run("get", "--prefix", "k/", "--endpoints", cluster.url());
        });
  }

  @Test
  void snapshotSaveAndRestore() throws Exception {
    linear(
        HTTP,
        2_000,
        (cluster, n) -> {
          fill(cluster.local(), n);
          return () -> {
            run("snapshot", "save", cluster.file("saved"), "--endpoints", cluster.url());
            run(
                "snapshot",
                "restore",
                cluster.file("saved"),
                "--data-dir",
                cluster.file("restored"));
          };
        });
  }

  @Test
  void importAndCompare() throws Exception {
    linear(
        HTTP,
        1_000,
        (cluster, n) -> {
          fill(cluster.local(), n);
          String destination = cluster.otherCluster();
          return () -> {
            run("import", "--from", cluster.url(), "--to", destination, "--prefix", "k/");
            run("compare", "--from", cluster.url(), "--to", destination, "--prefix", "k/");
          };
        });
  }

  private static void run(String... arguments) {
    Console console = Console.run(arguments);
    assertThat(console.exitCode()).as(console.err()).isZero();
  }
}
