package io.balsa.cli;

import io.balsa.config.BadSettingException;
import io.balsa.restore.Restoration;
import io.balsa.restore.Restoration.Contents;
import io.balsa.restore.Restoration.Reading;
import io.balsa.storage.file.LocalFileSystem;
import io.balsa.storage.file.StorageException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Saves the data of a cluster to a file, and creates a new cluster from such a file. It also takes
 * files that etcdctl saved, from Balsa or from etcd.
 */
@Command(name = "snapshot", description = "Save, verify and restore backups.")
final class SnapshotCommand {
  static final String FILE = "Snapshot file from Balsa, or from etcd 3.4 or later.";
  static final String READING = "reading";
  static final String SKIP_HASH_CHECK = "--skip-hash-check";
  static final String SKIP_HASH_CHECK_HELP =
      "Do not verify the checksum. A copy of etcd's member/snap/db has none.";

  @Spec private CommandSpec spec;

  private final Streams streams;

  private SnapshotCommand(Streams streams) {
    this.streams = streams;
  }

  /** The command with its subcommands. */
  static CommandLine line(Map<String, String> environment, Streams streams) {
    return new CommandLine(new SnapshotCommand(streams))
        .addSubcommand(
            ClusterOptions.command(
                environment, options -> new SnapshotSaveCommand(options, streams)))
        .addSubcommand(SnapshotRestoreCommand.spec(environment, streams));
  }

  @Command(description = "Verify a Balsa or etcd snapshot file and print a summary.")
  int status(
      @Parameters(paramLabel = "FILE", description = FILE) Path file,
      @Option(names = SKIP_HASH_CHECK, description = SKIP_HASH_CHECK_HELP) boolean skipHashCheck,
      @Option(names = ProgressLines.OPTION, description = ProgressLines.HELP) boolean progress,
      @Option(names = "--json", description = "Print JSON.") boolean json)
      throws BadSettingException, StorageException {
    checkExists(file);
    Contents contents =
        Restoration.inspect(
            file, new Reading(skipHashCheck, new ProgressLines(spec, streams, progress, READING)));
    if (json) {
      spec.commandLine()
          .getOut()
          .println(
              new JsonObject()
                  .put("clusterId", clusterId(contents))
                  .put("index", contents.index())
                  .put("revision", contents.revision())
                  .put("keys", contents.keys())
                  .put("bytes", contents.bytes())
                  .put("sha256", contents.sha256())
                  .put("machines", new JsonObject(new TreeMap<String, Object>(contents.machines())))
                  .encodePrettily());
    } else {
      print(spec, contents, "snapshot " + file);
      printMachines(spec.commandLine().getOut(), contents.machines());
    }
    return BalsaCommand.OK;
  }

  /** Null for a file of etcd, which does not name its cluster. */
  private static String clusterId(Contents contents) {
    return contents.clusterId() == 0 ? null : Long.toHexString(contents.clusterId());
  }

  static void checkExists(Path file) throws BadSettingException {
    try {
      if (!new LocalFileSystem().exists(file)) {
        throw BadSettingException.of("FILE", file.toString(), "there is no such file");
      }
    } catch (IOException e) {
      throw BadSettingException.of(
          "FILE", file.toString(), "cannot be read: " + FileFailure.reason(e, "file"));
    }
    if (!Files.isRegularFile(file)) { // To open a pipe would wait for its writer.
      throw BadSettingException.of("FILE", file.toString(), "must be a regular file");
    }
  }

  /** Prints the code to install on a new cluster with this data, one line for each machine. */
  static void printMachines(PrintWriter out, Map<String, Integer> active) {
    active.forEach(
        (name, version) ->
            out.println(
                "machine "
                    + name
                    + " is at version "
                    + version
                    + ": its commands run only on members that have it installed"));
  }

  /** Prints one line about a snapshot. */
  static void print(CommandSpec spec, Contents contents, String what) {
    spec.commandLine()
        .getOut()
        .printf(
            Locale.ROOT,
            "%s: revision %d, %d keys, %d bytes, sha256 %s%n",
            what,
            contents.revision(),
            contents.keys(),
            contents.bytes(),
            contents.sha256());
  }
}
