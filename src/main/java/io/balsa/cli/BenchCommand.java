package io.balsa.cli;

import io.balsa.cli.ClusterOptions.Connection;
import io.balsa.config.BadSettingException;
import io.balsa.config.ClientTls;
import io.balsa.data.Text;
import io.balsa.load.Load;
import io.balsa.load.LoadPlan;
import io.balsa.load.LoadResult;
import io.balsa.load.Workload;
import io.balsa.net.ForeignText;
import io.balsa.net.Http2Client;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetClientOptions;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa bench}. */
@Command(
    name = "bench",
    description = {
      "Benchmark the throughput and latency of any cluster that serves the etcd v3 API.",
      "Writes keys with the prefix "
          + LoadPlan.PREFIX
          + " and deletes them at the end. Fails if a request fails."
    },
    sortOptions = false)
final class BenchCommand implements Callable<Integer> {
  private static final double MICROS_PER_MILLI = 1e3;

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "WORKLOAD",
      description = {
        "put: write a key. get: read a key. mixed: read or write.",
        "watch: write keys while watches receive them. lock: acquire and release a lock."
      })
  private String name;

  @Option(
      names = "--in-flight",
      paramLabel = "N",
      description = "Concurrent requests. Default: ${DEFAULT-VALUE}.")
  private int inFlight = 64;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Target requests per second (open loop). Latency includes the wait for an --in-flight slot. Default: unlimited (closed loop).")
  private double rate;

  @Option(
      names = "--connections",
      paramLabel = "N",
      description = "Connections, spread over the endpoints. Default: ${DEFAULT-VALUE}.")
  private int connections = 8;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description =
          "Number of distinct keys or locks, chosen at random. Default: ${DEFAULT-VALUE}.")
  private int keys = 10_000;

  @Option(
      names = "--value-size",
      paramLabel = "BYTES",
      description = "Value size in bytes. Default: ${DEFAULT-VALUE}.")
  private int valueSize = 256;

  @Option(
      names = "--reads",
      paramLabel = "PERCENT",
      description = "Percentage of reads in the mixed workload. Default: ${DEFAULT-VALUE}.")
  private int reads = 90;

  @Option(names = "--serializable", description = "Use serializable reads, which may be stale.")
  private boolean serializable;

  @Option(
      names = "--watches",
      paramLabel = "N",
      description =
          "Number of watchers in the watch workload, each on all keys. Default: ${DEFAULT-VALUE}.")
  private int watches = 10;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "Duration of the measurement. Default: ${DEFAULT-VALUE}.")
  private int seconds = 10;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "Duration of the warm-up, which is not measured. Default: ${DEFAULT-VALUE}.")
  private int warmUp = 5;

  @Option(names = "--json", description = "Print JSON, and no progress.")
  private boolean json;

  private final ClusterOptions options;
  private Workload workload;

  BenchCommand(ClusterOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws Exception {
    workload =
        Arrays.stream(Workload.values())
            .filter(each -> each.toString().equals(name))
            .findFirst()
            .orElseThrow(
                () ->
                    BadSettingException.of(
                        "WORKLOAD", name, "must be put, get, mixed, watch or lock"));
    check("--in-flight", inFlight, 1, 100_000);
    check("--connections", connections, 1, 10_000);
    check("--keys", keys, 1, 100_000_000);
    check("--value-size", valueSize, workload == Workload.WATCH ? Long.BYTES : 0, 1 << 20);
    check("--reads", reads, 0, 100);
    check("--watches", watches, 1, 100_000);
    check("--seconds", seconds, 1, 86_400);
    check("--warm-up", warmUp, 0, 86_400);
    if (!(rate >= 0 && rate <= 10_000_000)) {
      throw BadSettingException.of("--rate", String.valueOf(rate), "must be from 0 to 10000000");
    }
    Connection connection = options.read(spec);
    LoadPlan plan =
        new LoadPlan(
            workload,
            connection.endpoints(),
            connections,
            inFlight,
            rate,
            keys,
            valueSize,
            reads,
            workload == Workload.WATCH ? watches : 0,
            serializable,
            warmUp,
            seconds);
    String token;
    try (Cluster cluster = new Cluster(connection)) {
      token = cluster.await(() -> cluster.commands().token(connection.endpoints().get(0)));
    }
    ClientTls tls = connection.tls();
    Vertx vertx = Vertx.vertx();
    NetClientOptions sockets = Http2Client.socketOptions(tls.keys(), tls.trust());
    try (Load load = new Load(vertx, sockets, plan, token)) {
      return measure(load);
    } catch (CompletionException e) {
      throw new CommandException(ForeignText.of(e.getCause()));
    } finally {
      EventLoops.close(vertx);
    }
  }

  private int measure(Load load) {
    try {
      if (workload == Workload.GET || workload == Workload.MIXED) {
        load.fill();
      }
      return report(load.run(this::say));
    } finally {
      deleteKeys(load);
    }
  }

  /** A failure here changes nothing of what was measured. */
  private void deleteKeys(Load load) {
    try {
      load.deleteKeys();
    } catch (CompletionException e) {
      spec.commandLine()
          .getErr()
          .println(
              Text.format(
                  "keys may be left (%s); to delete them: %s del --prefix %s",
                  ForeignText.of(e.getCause()), ThisProgram.command(), LoadPlan.PREFIX));
    }
  }

  private static void check(String option, int value, int least, int most)
      throws BadSettingException {
    if (value < least || value > most) {
      throw BadSettingException.of(
          option, String.valueOf(value), Text.format("must be from %d to %d", least, most));
    }
  }

  private void say(Load.Progress progress) {
    if (!json) {
      PrintWriter err = spec.commandLine().getErr();
      err.printf(Locale.ROOT, "%d s: %,d completed%n", progress.seconds(), progress.answered());
      err.flush();
    }
  }

  private int report(LoadResult result) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(toJson(result).encodePrettily());
    } else {
      Table table =
          new Table("", "COUNT", "PER SECOND", "P50 MS", "P90 MS", "P99 MS", "P99.9 MS", "MAX MS");
      row(table, "requests", result.requests());
      if (workload == Workload.WATCH) {
        row(table, "events", result.events());
      }
      table.lines().forEach(out::println);
      result
          .failures()
          .forEach((reason, count) -> out.printf(Locale.ROOT, "failed %,d: %s%n", count, reason));
    }
    out.flush();
    return result.failures().isEmpty() ? BalsaCommand.OK : BalsaCommand.FAILED;
  }

  private void row(Table table, String name, Histogram found) {
    table.row(
        name,
        Text.format("%,d", found.getTotalCount()),
        Text.format("%,d", found.getTotalCount() / seconds),
        millis(found.getValueAtPercentile(50)),
        millis(found.getValueAtPercentile(90)),
        millis(found.getValueAtPercentile(99)),
        millis(found.getValueAtPercentile(99.9)),
        millis(found.getMaxValue()));
  }

  private static String millis(long micros) {
    return String.format(Locale.ROOT, "%.2f", micros / MICROS_PER_MILLI);
  }

  private JsonObject toJson(LoadResult result) {
    JsonObject failures = new JsonObject();
    result.failures().forEach(failures::put);
    JsonObject report =
        new JsonObject()
            .put("workload", workload.toString())
            .put("seconds", seconds)
            .put("requests", toJson(result.requests()));
    if (workload == Workload.WATCH) {
      report.put("events", toJson(result.events()));
    }
    return report.put("failures", failures);
  }

  private JsonObject toJson(Histogram found) {
    return new JsonObject()
        .put("count", found.getTotalCount())
        .put("perSecond", found.getTotalCount() / (double) seconds)
        .put(
            "micros",
            new JsonObject()
                .put("p50", found.getValueAtPercentile(50))
                .put("p90", found.getValueAtPercentile(90))
                .put("p99", found.getValueAtPercentile(99))
                .put("p999", found.getValueAtPercentile(99.9))
                .put("max", found.getMaxValue()));
  }
}
