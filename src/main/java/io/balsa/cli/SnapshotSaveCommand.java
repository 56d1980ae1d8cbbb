package io.balsa.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.balsa.cli.ClusterOptions.Connection;
import io.balsa.cli.SnapshotParts.Part;
import io.balsa.data.Endpoint;
import io.balsa.data.Text;
import io.balsa.net.ConnectFailure;
import io.balsa.verticle.Restoration;
import io.balsa.verticle.Restoration.Contents;
import io.balsa.verticle.Restoration.Reading;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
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
    footer = {"", "The file also restores to an etcd: see etcdutl snapshot restore."})
final class SnapshotSaveCommand implements Callable<Integer> {
  private static final String NO_USER = "user name is empty";
  private static final Duration ANSWER_MAX = Duration.ofSeconds(3);

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "FILE",
      description = "Snapshot file to write. An existing file is replaced.")
  private Path file;

  @Option(names = ProgressLines.OPTION, description = ProgressLines.HELP)
  private boolean progress;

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

  @Override
  public Integer call() throws Exception {
    Connection connection = options.read(spec);
    MemberClient client = new MemberClient(connection);
    // The download has no timeout, so a member that hangs must be found before.
    Endpoint member = client.first(connection.endpoints(), url -> check(client, url));
    Path part = file.resolveSibling(file.getFileName() + ".part");
    try {
      download(client, member, part, new ProgressLines(spec, streams, progress, "receiving"));
      Contents contents =
          Restoration.inspect(
              part,
              new Reading(
                  false, new ProgressLines(spec, streams, progress, SnapshotCommand.READING)));
      Files.move(part, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
      SnapshotCommand.print(spec, contents, "snapshot saved at " + file);
      return BalsaCommand.OK;
    } catch (IOException e) {
      throw new CommandException(
          "cannot write " + file + ": " + FileFailure.reason(e, "directory"));
    } finally {
      Files.deleteIfExists(part);
    }
  }

  private static Endpoint check(MemberClient client, Endpoint member) throws CommandException {
    client.send(
        member,
        "/v1/status",
        HttpRequest.newBuilder().timeout(ANSWER_MAX),
        BodyHandlers.discarding());
    return member;
  }

  /** Writes the stream to a file, and makes it durable. */
  private static void download(
      MemberClient client, Endpoint member, Path file, ProgressLines progress)
      throws IOException, CommandException {
    InputStream answer =
        client
            .send(
                member,
                "/v3/maintenance/snapshot",
                HttpRequest.newBuilder().POST(BodyPublishers.ofString("{}")),
                BodyHandlers.ofInputStream())
            .body();
    try (SnapshotParts parts = new SnapshotParts(answer);
        FileChannel out = create(file)) {
      for (Part part = next(parts, member); part != null; part = next(parts, member)) {
        while (part.blob().hasRemaining()) {
          out.write(part.blob());
        }
        progress.reached(out.position(), out.position() + part.remainingBytes());
      }
      out.force(true);
    }
  }

  private static Part next(SnapshotParts parts, Endpoint member) throws CommandException {
    try {
      Part part = parts.next();
      if (part == null || part.error() == null) {
        return part;
      }
      String hint = part.error().endsWith(NO_USER) ? User.HINT : "";
      throw new CommandException(Text.format("%s: %s%s", member, part.error(), hint));
    } catch (JsonProcessingException e) {
      throw MemberClient.notBalsa(member.toString());
    } catch (IOException e) {
      throw new CommandException(member + " " + ConnectFailure.phrase(e, member.tls()));
    }
  }

  /** Creates a file that only its owner can ever read: values may be secrets. */
  private static FileChannel create(Path file) throws IOException {
    Files.deleteIfExists(file); // Left by a run that was killed.
    boolean hasModes = file.getFileSystem().supportedFileAttributeViews().contains("posix");
    return FileChannel.open(
        file,
        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
        hasModes
            ? new FileAttribute<?>[] {
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
            }
            : new FileAttribute<?>[0]);
  }
}
