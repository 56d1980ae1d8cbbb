package io.balsa.cli;

import io.balsa.config.BadSettingException;
import io.balsa.config.Flag;
import io.balsa.config.MemberConfig;
import io.balsa.config.Settings;
import io.balsa.storage.file.StorageException;
import io.balsa.verticle.Restoration;
import io.balsa.verticle.Restoration.Reading;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa snapshot restore}. */
@Command(
    name = "restore",
    description = {
      "Create the data directory of one member of a new cluster from a snapshot file of Balsa or etcd."
    },
    sortOptions = false,
    footer = {
      "",
      "Run this command for each member with the same file, then start the members with the same flags."
    })
final class SnapshotRestoreCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "FILE", description = SnapshotCommand.FILE)
  private Path file;

  @Option(
      names = SnapshotCommand.SKIP_HASH_CHECK,
      description = SnapshotCommand.SKIP_HASH_CHECK_HELP)
  private boolean skipHashCheck;

  @Option(names = ProgressLines.OPTION, description = ProgressLines.HELP)
  private boolean progress;

  private final Streams streams;

  private SnapshotRestoreCommand(Streams streams) {
    this.streams = streams;
  }

  static CommandSpec spec(Streams streams) {
    CommandSpec spec = CommandSpec.forAnnotatedObject(new SnapshotRestoreCommand(streams));
    FlagOptions.add(
        spec,
        List.of(
            Flag.NAME,
            Flag.DATA_DIR,
            Flag.INITIAL_CLUSTER,
            Flag.INITIAL_CLUSTER_TOKEN,
            Flag.INITIAL_ADVERTISE_PEER_URLS));
    return spec;
  }

  @Override
  public Integer call() throws BadSettingException, StorageException {
    SnapshotCommand.checkExists(file);
    Map<Flag, String> flags = new HashMap<>(FlagOptions.values(spec));
    flags.put(Flag.MAX_REQUEST_BYTES, "1KiB"); // A restore serves none, and needs no heap for them.
    MemberConfig config = MemberConfig.of(Settings.of(flags, Map.of()));
    SnapshotCommand.print(
        spec,
        Restoration.restore(
            file,
            config,
            new Reading(
                skipHashCheck,
                new ProgressLines(spec, streams, progress, SnapshotCommand.READING))),
        "restored member " + config.name() + " into " + config.dataDir());
    return BalsaCommand.OK;
  }
}
