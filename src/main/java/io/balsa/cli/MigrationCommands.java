package io.balsa.cli;

import com.google.protobuf.ByteString;
import io.balsa.cli.ClusterOptions.Connection;
import io.balsa.config.ClientTls;
import io.balsa.data.Text;
import io.balsa.migration.EtcdStore;
import io.balsa.migration.Follower;
import io.balsa.migration.MigrationException;
import io.balsa.migration.Preparation;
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
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Copies a running etcd into Balsa, and checks that both have the same data. */
final class MigrationCommands {
  private static final ClusterOptions FROM =
      new ClusterOptions("--from", "Client URLs of the source store", true, "--from-", Map.of());
  private static final ClusterOptions TO =
      new ClusterOptions("--to", "Client URLs of the destination store", false, "--to-", Map.of());
  private static final String SWITCH_ADVICE =
      """
      note: the keys have other revisions in the destination, and users and roles are not copied.
      To switch safely:
        1. stop all clients of the source
        2. run import again with --delete-extra, or let import --follow catch up
        3. check that compare says equal, and stop import --follow
        4. restart the clients with the destination's URLs, and without revisions that they have saved\
      """;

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
      EventLoops.close(vertx);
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
        "Safe to run again: only differences are copied.",
        "First raises the revision of --to above that of --from, so that fencing tokens keep rising.",
        "The keys get new revisions, and users and roles are not copied, so restart the clients."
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

    @Option(
        names = "--discard-history",
        description = "Raise the revision of --to even if it has keys. This ends its watches.")
    private boolean discardHistory;

    @Option(
        names = "--keep-revision",
        description = "Do not raise the revision of --to. A resumed watch can then miss changes.")
    private boolean keepRevision;

    @Option(
        names = "--allow-no-login",
        description = "Copy even if only --from requires a login or a client certificate.")
    private boolean allowNoLogin;

    @Option(names = ProgressLines.OPTION, description = ProgressLines.HELP)
    private boolean progress;

    private final Streams streams;

    Import(Streams streams) {
      this.streams = streams;
    }

    @Override
    public Integer call() throws Exception {
      if (discardHistory && keepRevision) {
        throw new ParameterException(
            spec.commandLine(),
            "--discard-history and --keep-revision exclude each other: pass one of them");
      }
      PrintWriter out = spec.commandLine().getOut();
      ProgressLines lines = new ProgressLines(spec, streams, progress, "copying");
      PrintWriter err = spec.commandLine().getErr();
      Report report = report(spec, lines);
      Extra onExtra = deleteExtra ? Extra.DELETE : Extra.KEEP;
      return MigrationCommands.run(
          spec,
          (from, to) -> {
            Preparation preparation = new Preparation(from, to, ByteString.copyFromUtf8(prefix));
            if (!allowNoLogin) {
              preparation.checkLogin();
            }
            if (!keepRevision) {
              preparation.raiseRevision(discardHistory, report);
            }
            if (follow) {
              say(err, SWITCH_ADVICE); // The operator switches while the command runs.
              follow(from, to, onExtra, report);
              return BalsaCommand.OK;
            }
            Summary found =
                new Reconciliation(from, to, ByteString.copyFromUtf8(prefix), report).run(onExtra);
            say(
                out,
                Text.format(
                    "%d keys, %d bytes as of revision %d; %d were missing, %d different, %s%d extra%s",
                    found.keys(),
                    found.bytes(),
                    found.revision(),
                    found.missing(),
                    found.different(),
                    found.misplaced() > 0 ? found.misplaced() + " misplaced, " : "",
                    found.extra(),
                    found.kept() > 0 ? " and kept (--delete-extra)" : ""));
            say(err, SWITCH_ADVICE);
            return found.kept() > 0 ? BalsaCommand.FAILED : BalsaCommand.OK;
          });
    }

    private void follow(EtcdStore from, EtcdStore to, Extra onExtra, Report report)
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
        long last = Follower.run(from, to, ByteString.copyFromUtf8(prefix), onExtra, report, stop);
        report.result("stopped at revision " + last);
        say(spec.commandLine().getErr(), SWITCH_ADVICE);
      } finally {
        ended.countDown();
      }
    }
  }

  /** {@code balsa compare}. */
  @Command(
      name = "compare",
      description = "Check whether two stores hold the same keys, values, leases and lock queues.",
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
                new Reconciliation(from, to, ByteString.copyFromUtf8(prefix), report(spec, lines))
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

  private static Report report(CommandSpec spec, ProgressLines lines) {
    return new Report() {
      @Override
      public void result(String line) {
        say(spec.commandLine().getOut(), line);
      }

      @Override
      public void note(String line) {
        say(spec.commandLine().getErr(), "note: " + line);
      }

      @Override
      public void warning(String line) {
        say(spec.commandLine().getErr(), "warning: " + line);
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
