package io.balsa.cli;

import io.balsa.client.PutOptions;
import io.balsa.client.PutResult;
import io.balsa.config.BadSettingException;
import io.balsa.data.Text;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa put}. */
@Command(
    name = "put",
    description = "Write a key.",
    sortOptions = false,
    footer = {"", Outcomes.HELP, "A value that begins with - needs -- before KEY."})
final class PutCommand implements Callable<Integer> {
  private static final String STANDARD_INPUT = "-";
  private static final int VALUE_BYTES_MAX = 32 << 20; // What --max-request-bytes can allow.

  @Spec private CommandSpec spec;

  @Parameters(index = "0", paramLabel = "KEY", description = "Key to write.")
  private String key;

  @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE", description = "New value.")
  private String value;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Read the raw value from this file, or from standard input with -.")
  private Path file;

  @Option(
      names = "--merge",
      description = "Change only the named fields of a JSON value (RFC 7396). Keeps the lease.")
  private boolean merge;

  @Option(names = "--if-missing", description = "Write only if the key does not exist.")
  private boolean ifMissing;

  @Option(
      names = "--if-revision",
      paramLabel = "N",
      description = "Write only if the key has this mod revision.")
  private Long ifRevision;

  @Option(names = "--lease", paramLabel = "ID", description = "Attach the key to this lease.")
  private String lease;

  @Option(
      names = "--ttl",
      paramLabel = "SECONDS",
      description = "Delete the key after this time: seconds, or a duration such as 5m.")
  private String ttl;

  @Option(names = Notation.OPTION, paramLabel = "FORMAT", description = Notation.HELP)
  private String encoding;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  private final ClusterOptions options;
  private final Streams streams;

  PutCommand(ClusterOptions options, Streams streams) {
    this.options = options;
    this.streams = streams;
  }

  @Override
  public Integer call() throws Exception {
    Notation notation = Notation.of(encoding);
    Buffer name = notation.readKey("KEY", key);
    if (ifMissing && ifRevision != null) {
      throw BadSettingException.of(
          "--if-revision", ifRevision.toString(), "cannot be combined with --if-missing");
    }
    if (merge && (ifMissing || ifRevision != null)) {
      throw new BadSettingException(
          "--merge: cannot be combined with --if-missing or --if-revision");
    }
    Outcomes.checkRevision(ifRevision);
    Buffer bytes = value(notation);
    MergePatch patch = merge ? patch(bytes) : null;
    PutOptions how =
        new PutOptions()
            .setLeaseId(lease)
            .setTtlSeconds(ttl == null ? null : LeaseCommand.seconds("--ttl", ttl))
            .setIfModRevision(ifRevision)
            .setIfExists(ifMissing ? false : null);
    try (Cluster cluster = options.open(spec)) {
      PutResult put =
          merge
              ? new MergingPut(cluster, name, patch, how).run()
              : cluster.write(() -> cluster.client().put(name, bytes, how));
      Outcomes.print(
          spec,
          json,
          put.toJson(),
          Text.format("revision %d, version %d", put.revision(), put.version()));
    }
    return BalsaCommand.OK;
  }

  private MergePatch patch(Buffer bytes) throws BadSettingException {
    try {
      return new MergePatch(bytes);
    } catch (IllegalArgumentException e) {
      throw new BadSettingException((file == null ? "VALUE: " : "--file: ") + e.getMessage());
    }
  }

  private Buffer value(Notation notation) throws BadSettingException, CommandException {
    if ((value == null) == (file == null)) {
      throw new BadSettingException("VALUE or --file: exactly one of them must be given");
    }
    if (value != null) {
      return notation.read("VALUE", value);
    }
    try (InputStream in =
        file.toString().equals(STANDARD_INPUT) ? streams.in() : Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(VALUE_BYTES_MAX + 1);
      if (bytes.length > VALUE_BYTES_MAX) {
        throw BadSettingException.of(
            "--file", file.toString(), "must have at most " + VALUE_BYTES_MAX + " bytes");
      }
      return Buffer.buffer(bytes);
    } catch (IOException e) {
      throw new CommandException("cannot read " + file + ": " + FileFailure.reason(e, "file"));
    }
  }
}
