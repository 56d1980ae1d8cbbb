package io.balsa.cli;

import io.balsa.client.core.Backup;
import io.balsa.config.Setting;
import io.balsa.data.Endpoint;
import io.balsa.restore.Restoration;
import io.balsa.restore.Restoration.Contents;
import io.balsa.restore.Restoration.Reading;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa snapshot save}. */
@Command(
    name = "save",
    description = "Back up a cluster to a file that only its owner can read.",
    sortOptions = false,
    footer = {
      "",
      "The file can also be restored to etcd: see etcdutl snapshot restore.",
      "Without a leader, the member with the highest applied index is saved. Login needs a leader."
    })
final class SnapshotSaveCommand implements Callable<Integer> {

  private static final String IDLE_TIMEOUT = "--idle-timeout";

  private static final int CHOICES_MAX = 3;
  // One large fsync would stall the WAL of a member on the same disk, and cost it the leadership.
  private static final long UNSYNCED_BYTES_MAX = 16 << 20;

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "FILE",
      description = "Snapshot file to write. An existing file is replaced.")
  private Path file;

  @Option(names = ProgressLines.OPTION, description = ProgressLines.HELP)
  private boolean progress;

  @Option(
      names = IDLE_TIMEOUT,
      paramLabel = "DURATION",
      description = "Fail if no data arrives for this long. Default: 30s.")
  private String idleTimeout = "30s";

  private final ClusterOptions options;
  private final Streams streams;

  SnapshotSaveCommand(ClusterOptions options, Streams streams) {
    this.options = options;
    this.streams = streams;
  }

  /** The member to save. */
  private record Source(Endpoint member, boolean hasLeader) {}

  @Override
  public Integer call() throws Exception {
    PartFile.checkTarget("FILE", file);
    long idleMillis =
        new Setting(IDLE_TIMEOUT, idleTimeout, true)
            .millis(Duration.ofMillis(100), Duration.ofHours(1));
    try (Cluster cluster = options.open(spec);
        PartFile part = new PartFile(file)) {
      Source source = download(cluster, idleMillis, part.path());
      Contents contents =
          Restoration.inspect(
              part.path(),
              new Reading(
                  false, new ProgressLines(spec, streams, progress, SnapshotCommand.READING)));
      part.complete();
      if (!source.hasLeader()) {
        spec.commandLine()
            .getErr()
            .println(
                "warning: "
                    + source.member()
                    + " has no leader: the snapshot may lack writes that other members have");
      }
      // Standard output keeps its one line, which scripts parse.
      spec.commandLine()
          .getErr()
          .println("the snapshot is of cluster " + Long.toHexString(contents.clusterId()));
      SnapshotCommand.print(spec, contents, "snapshot saved at " + file);
      return BalsaCommand.OK;
    } catch (IOException e) {
      throw new CommandException(
          "cannot write " + file + ": " + FileFailure.reason(e, "directory"));
    }
  }

  /** Chooses again if the member has lost its leader meanwhile: another one may be up to date. */
  private Source download(Cluster cluster, long idleMillis, Path path)
      throws IOException, CommandException, InterruptedException {
    for (int choices = 1; ; choices++) {
      Source source = cluster.await(() -> choose(cluster));
      try {
        write(
            cluster,
            cluster.await(
                () -> cluster.commands().backup(source.member(), source.hasLeader(), idleMillis)),
            path);
        return source;
      } catch (CommandException e) {
        if (!e.is("no-leader") || choices == CHOICES_MAX) {
          throw e;
        }
      }
    }
  }

  /** The first member that answers and has a leader, or else the one that has applied most. */
  private static Future<Source> choose(Cluster cluster) {
    Map<Endpoint, Long> appliedWithoutLeader = new HashMap<>();
    return Cluster.first(
            cluster.endpoints(),
            member ->
                cluster
                    .get(member, "/v1/status")
                    .compose(
                        answer -> {
                          // If it is no status, the download finds out what is wrong.
                          JsonObject status = Cluster.json(answer).orElseGet(JsonObject::new);
                          if (status.getValue("leader") == null
                              && status.getValue("appliedIndex") instanceof Number applied) {
                            appliedWithoutLeader.put(member, applied.longValue());
                            return Cluster.failed(member + ": no leader");
                          }
                          return Future.succeededFuture(new Source(member, true));
                        }))
        .recover(
            failure ->
                appliedWithoutLeader.entrySet().stream()
                    .max(Map.Entry.comparingByValue())
                    .map(most -> Future.succeededFuture(new Source(most.getKey(), false)))
                    .orElse(Future.failedFuture(failure)));
  }

  /** Writes the backup to a file, and makes it durable. */
  private void write(Cluster cluster, Backup backup, Path path)
      throws IOException, CommandException, InterruptedException {
    ProgressLines lines = new ProgressLines(spec, streams, progress, "receiving");
    try (FileChannel out =
        FileChannel.open(path, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
      long synced = 0;
      for (Backup.Part part; (part = cluster.await(backup::next)) != null; ) {
        ByteBuffer bytes = ByteBuffer.wrap(part.bytes().getBytes());
        while (bytes.hasRemaining()) {
          out.write(bytes);
        }
        if (out.position() - synced >= UNSYNCED_BYTES_MAX) {
          out.force(false);
          synced = out.position();
        }
        lines.reached(out.position(), out.position() + part.remainingBytes());
      }
      out.force(true);
    }
  }
}
