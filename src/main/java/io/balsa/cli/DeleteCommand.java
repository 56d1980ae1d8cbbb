package io.balsa.cli;

import io.balsa.client.BalsaClient;
import io.balsa.client.DeleteOptions;
import io.balsa.client.DeleteResult;
import io.balsa.config.BadSettingException;
import io.balsa.data.Text;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa del}. */
@Command(
    name = "del",
    description = "Delete a key, or all keys with a prefix. A missing key is not an error.",
    sortOptions = false,
    footer = {"", Outcomes.HELP})
final class DeleteCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "KEY", description = "Key to delete.")
  private String key;

  @Option(names = "--prefix", description = "Atomically delete all keys with the prefix KEY.")
  private boolean isPrefix;

  @Option(
      names = "--if-revision",
      paramLabel = "N",
      description = "Delete only if the key has this mod revision.")
  private Long ifRevision;

  @Option(names = Notation.OPTION, paramLabel = "FORMAT", description = Notation.HELP)
  private String encoding;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  private final ClusterOptions options;

  DeleteCommand(ClusterOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws Exception {
    Buffer bytes = Notation.of(encoding).readKey("KEY", key);
    if (isPrefix && ifRevision != null) {
      throw BadSettingException.of(
          "--if-revision", ifRevision.toString(), "cannot be combined with --prefix");
    }
    Outcomes.checkRevision(ifRevision);
    DeleteOptions how = new DeleteOptions().setIfModRevision(ifRevision);
    try (Cluster cluster = options.open(spec)) {
      BalsaClient client = cluster.client();
      DeleteResult done =
          cluster.write(() -> isPrefix ? client.deletePrefix(bytes) : client.delete(bytes, how));
      Outcomes.print(
          spec,
          json,
          done.toJson(),
          Text.format("revision %d, %d deleted", done.revision(), done.deleted()));
    }
    return BalsaCommand.OK;
  }
}
