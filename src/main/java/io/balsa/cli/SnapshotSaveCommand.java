package io.balsa.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.balsa.cli.ClusterOptions.Connection;
import io.balsa.cli.SnapshotParts.Part;
import io.balsa.config.Setting;
import io.balsa.data.Endpoint;
import io.balsa.data.Text;
import io.balsa.net.ConnectFailure;
import io.balsa.restore.Restoration;
import io.balsa.restore.Restoration.Contents;
import io.balsa.restore.Restoration.Reading;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa snapshot save}. */
@Command(
    name = "save",
    description = "Save the data of a cluster to a file that only its owner can read.",
    sortOptions = false,
    footer = {
      "",
      "The file also restores to an etcd: see etcdutl snapshot restore.",
      "If no member has a leader, the one that has applied most is saved. A login needs a leader."
    })
final class SnapshotSaveCommand implements Callable<Integer> {
  private static final String NO_USER = "user name is empty";
  private static final String NO_LEADER = "no leader";
  private static final String IDLE_TIMEOUT = "--idle-timeout";
  private static final Duration ANSWER_MAX = Duration.ofSeconds(3);
  private static final int CHOICES_MAX = 3;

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
      description = "Fail if the member sends nothing for so long. Default: 30s.")
  private String idleTimeout = "30s";

  private final ClusterOptions options;
  private final Streams streams;

  private SnapshotSaveCommand(ClusterOptions options, Streams streams) {
    this.options = options;
    this.streams = streams;
  }

  static CommandSpec spec(Map<String, String> environment, Streams streams) {
    return ClusterOptions.command(
        environment, options -> new SnapshotSaveCommand(options, streams));
  }

  /** The member to save. */
  private record Source(Endpoint member, boolean hasLeader) {}

  @Override
  public Integer call() throws Exception {
    PartFile.checkTarget("FILE", file);
    Duration idleMax =
        Duration.ofMillis(
            new Setting(IDLE_TIMEOUT, idleTimeout, true)
                .millis(Duration.ofMillis(100), Duration.ofHours(1)));
    Connection connection = options.read(spec);
    MemberClient client = new MemberClient(connection);
    try (PartFile part = new PartFile(file)) {
      Source source = choose(client, connection.endpoints());
      for (int choices = 1; !download(client, source, idleMax, part.path()); choices++) {
        if (choices == CHOICES_MAX) {
          throw new CommandException(source.member() + ": etcdserver: " + NO_LEADER);
        }
        source = choose(client, connection.endpoints());
      }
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
      SnapshotCommand.print(spec, contents, "snapshot saved at " + file);
      return BalsaCommand.OK;
    } catch (IOException e) {
      throw new CommandException(
          "cannot write " + file + ": " + FileFailure.reason(e, "directory"));
    }
  }

  /** The first member that answers and has a leader, or else the one that has applied most. */
  private static Source choose(MemberClient client, List<Endpoint> members)
      throws CommandException, InterruptedException {
    Map<Endpoint, Long> appliedWithoutLeader = new ConcurrentHashMap<>();
    try {
      return client.first(
          members,
          member -> {
            JsonObject status = status(client, member);
            if (status.getValue("leader") == null
                && status.getValue("appliedIndex") instanceof Number applied) {
              appliedWithoutLeader.put(member, applied.longValue());
              throw new CommandException(member + ": " + NO_LEADER);
            }
            return new Source(member, true);
          });
    } catch (CommandException e) {
      if (appliedWithoutLeader.isEmpty()) {
        throw e;
      }
      return new Source(
          Collections.max(appliedWithoutLeader.entrySet(), Map.Entry.comparingByValue()).getKey(),
          false);
    }
  }

  /** Empty if the answer is no JSON: the download then finds out what is wrong. */
  private static JsonObject status(MemberClient client, Endpoint member) throws CommandException {
    HttpRequest.Builder request = HttpRequest.newBuilder().timeout(ANSWER_MAX);
    try {
      return new JsonObject(
          client.send(member, "/v1/status", request, BodyHandlers.ofString()).body());
    } catch (DecodeException e) {
      return new JsonObject();
    }
  }

  /**
   * Writes the stream to a file, and makes it durable.
   *
   * @return false if the member has lost its leader meanwhile: another one may be up to date
   */
  private boolean download(MemberClient client, Source source, Duration idleMax, Path path)
      throws IOException, CommandException {
    Endpoint member = source.member();
    HttpRequest.Builder request =
        HttpRequest.newBuilder()
            .timeout(idleMax)
            .header("Grpc-Metadata-hasleader", Boolean.toString(source.hasLeader()))
            .POST(BodyPublishers.ofString("{}"));
    InputStream answer =
        client
            .send(member, "/v3/maintenance/snapshot", request, BodyHandlers.ofInputStream())
            .body();
    ProgressLines lines = new ProgressLines(spec, streams, progress, "receiving");
    try (SnapshotParts parts = open(answer, member);
        FileChannel out =
            FileChannel.open(
                path, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
      for (Part part = next(parts, member); part != null; part = next(parts, member)) {
        if (part.error() != null) {
          if (part.error().endsWith(NO_LEADER)) {
            return false;
          }
          String hint = part.error().endsWith(NO_USER) ? User.HINT : "";
          throw new CommandException(Text.format("%s: %s%s", member, part.error(), hint));
        }
        while (part.blob().hasRemaining()) {
          out.write(part.blob());
        }
        lines.reached(out.position(), out.position() + part.remainingBytes());
      }
      out.force(true);
      return true;
    }
  }

  private static SnapshotParts open(InputStream answer, Endpoint member) throws CommandException {
    try {
      return new SnapshotParts(answer); // Reads the first bytes.
    } catch (IOException e) {
      throw failed(member, e);
    }
  }

  private static Part next(SnapshotParts parts, Endpoint member) throws CommandException {
    try {
      return parts.next();
    } catch (IOException e) {
      throw failed(member, e);
    }
  }

  private static CommandException failed(Endpoint member, IOException e) {
    return e instanceof JsonProcessingException
        ? MemberClient.notBalsa(member.toString())
        : new CommandException(member + " " + ConnectFailure.phrase(e, member.tls()));
  }
}
