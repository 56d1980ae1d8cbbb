package io.balsa.cli;

import com.google.protobuf.ByteString;
import io.balsa.cli.ClusterOptions.Connection;
import io.balsa.config.ClientTls;
import io.balsa.data.Text;
import io.balsa.migration.EtcdStore;
import io.balsa.migration.Follower;
import io.balsa.migration.MigrationException;
import io.balsa.migration.Reconciliation;
import io.balsa.migration.Reconciliation.Extra;
import io.balsa.migration.Reconciliation.Summary;
import io.balsa.migration.Report;
import io.balsa.migration.StoreOptions;
import io.vertx.core.Vertx;
import java.io.PrintWriter;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Copies a running etcd into Balsa, and checks that both have the same data. */
final class MigrationCommands {
  private static final ClusterOptions FROM =
      new ClusterOptions("--from", "Client URLs of the source store", true, "--from-", Map.of());
  private static final ClusterOptions TO =
      new ClusterOptions("--to", "Client URLs of the destination store", false, "--to-", Map.of());

  private MigrationCommands() {}

  /** A command with the options for both stores. */
  static CommandSpec spec(Callable<Integer> command) {
    CommandSpec spec = CommandSpec.forAnnotatedObject(command);
    FROM.addTo(spec);
    TO.addTo(spec);
    return spec;
  }

  private interface Work {
    int run(EtcdStore from, EtcdStore to) throws MigrationException;
  }

  private static int run(CommandSpec spec, Work work) throws Exception {
    Vertx vertx = Vertx.vertx();
    try (EtcdStore from = store(vertx, "from", FROM.read(spec));
        EtcdStore to = store(vertx, "to", TO.read(spec))) {
      return work.run(from, to);
    } finally {
      vertx.close();
    }
  }

  private static EtcdStore store(Vertx vertx, String name, Connection connection) {
    ClientTls tls = connection.tls();
    return new EtcdStore(
        vertx,
        new StoreOptions(
            name,
            connection.endpoints(),
            Objects.requireNonNullElse(connection.login().getUser(), ""),
            Objects.requireNonNullElse(connection.login().getPassword(), ""),
            tls.keys(),
            tls.trust()));
  }

  /** {@code balsa import}. */
  @Command(
      name = "import",
      description = {
        "Copy the keys of a running etcd, and their leases with the same ids.",
        "Safe to run again: only differences are copied."
      },
      sortOptions = false)
  static final class Import implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Option(names = "--prefix", paramLabel = "KEY", description = "Only keys with this prefix.")
    private String prefix = "";

    @Option(
        names = "--follow",
        description = "Keep copying changes and renewing leases until interrupted.")
    private boolean follow;

    @Option(
        names = "--delete-extra",
        description = "Delete keys that only --to has. Default: only count them.")
    private boolean deleteExtra;

    @Option(names = ProgressLines.OPTION, description = ProgressLines.HELP)
    private boolean progress;

    private final Streams streams;

    Import(Streams streams) {
      this.streams = streams;
    }

    @Override
    public Integer call() throws Exception {
      PrintWriter out = spec.commandLine().getOut();
      ProgressLines lines = new ProgressLines(spec, streams, progress, "comparing");
      Extra onExtra = deleteExtra ? Extra.DELETE : Extra.KEEP;
      return MigrationCommands.run(
          spec,
          (from, to) -> {
            if (follow) {
              follow(from, to, onExtra, out, lines);
              return BalsaCommand.OK;
            }
            Summary found =
                new Reconciliation(from, to, ByteString.copyFromUtf8(prefix), report(out, lines))
                    .run(onExtra);
            say(
                out,
                Text.format(
                    "%d keys, %d bytes as of revision %d; %d were missing, %d different, %d extra%s",
                    found.keys(),
                    found.bytes(),
                    found.revision(),
                    found.missing(),
                    found.different(),
                    found.extra(),
                    found.kept() > 0 ? " and kept (--delete-extra)" : ""));
            return found.kept() > 0 ? BalsaCommand.FAILED : BalsaCommand.OK;
          });
    }

    private void follow(
        EtcdStore from, EtcdStore to, Extra onExtra, PrintWriter out, ProgressLines lines)
        throws MigrationException {
      CountDownLatch stop = new CountDownLatch(1);
      CountDownLatch ended = new CountDownLatch(1);
      Runtime.getRuntime()
          .addShutdownHook(
              new Thread(
                  () -> {
                    stop.countDown();
                    try {
                      ended.await(5, TimeUnit.SECONDS); // Until the current batch is copied.
                    } catch (InterruptedException e) {
                      Thread.currentThread().interrupt();
                    }
                  }));
      try {
        long last =
            Follower.run(
                from, to, ByteString.copyFromUtf8(prefix), onExtra, report(out, lines), stop);
        say(out, "stopped at revision " + last);
      } finally {
        ended.countDown();
      }
    }
  }

  /** {@code balsa compare}. */
  @Command(
      name = "compare",
      description = "Check whether two stores hold the same keys, values and leases.",
      sortOptions = false)
  static final class Compare implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Option(names = "--prefix", paramLabel = "KEY", description = "Only keys with this prefix.")
    private String prefix = "";

    @Option(
        names = "--from-revision",
        paramLabel = "N",
        description = "Revision of --from to read. Default: the latest.")
    private long fromRevision;

    @Option(
        names = "--to-revision",
        paramLabel = "N",
        description = "Revision of --to to read. Default: the latest.")
    private long toRevision;

    @Option(names = ProgressLines.OPTION, description = ProgressLines.HELP)
    private boolean progress;

    private final Streams streams;

    Compare(Streams streams) {
      this.streams = streams;
    }

    @Override
    public Integer call() throws Exception {
      PrintWriter out = spec.commandLine().getOut();
      ProgressLines lines = new ProgressLines(spec, streams, progress, "comparing");
      return MigrationCommands.run(
          spec,
          (from, to) -> {
            Summary found =
                new Reconciliation(from, to, ByteString.copyFromUtf8(prefix), report(out, lines))
                    .compare(fromRevision, toRevision);
            say(
                out,
                Text.format(
                    "%s: %d keys, %d bytes, revision %d and %d, sha256 %s and %s",
                    found.isEqual() ? "equal" : "different",
                    found.keys(),
                    found.bytes(),
                    found.revision(),
                    found.otherRevision(),
                    found.sha256(),
                    found.otherSha256()));
            return found.isEqual() ? BalsaCommand.OK : BalsaCommand.FAILED;
          });
    }
  }

  private static Report report(PrintWriter out, ProgressLines lines) {
    return new Report() {
      @Override
      public void result(String line) {
        say(out, line);
      }

      @Override
      public void progress(String line) {
        lines.reached(line);
      }
    };
  }

  private static void say(PrintWriter out, String line) {
    out.println(line);
    out.flush();
  }
}
