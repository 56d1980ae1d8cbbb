package io.balsa.cli;

import io.balsa.config.BadSettingException;
import io.balsa.data.Bytes;
import io.balsa.data.Text;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa del}. */
@Command(
    name = "del",
    description = "Delete a key, or all keys with a prefix. A missing key is no error.",
    sortOptions = false,
    footer = {"", Outcomes.HELP})
final class DeleteCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "KEY", description = "Key to delete.")
  private String key;

  @Option(names = "--prefix", description = "Delete all keys that begin with KEY, in one step.")
  private boolean isPrefix;

  @Option(
      names = "--if-revision",
      paramLabel = "N",
      description = "Delete only if the key was last changed at this revision.")
  private Long ifRevision;

  @Option(names = Notation.OPTION, paramLabel = "FORMAT", description = Notation.HELP)
  private String encoding;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  private final ClusterOptions options;

  private DeleteCommand(ClusterOptions options) {
    this.options = options;
  }

  static CommandSpec spec(Map<String, String> environment) {
    return ClusterOptions.command(environment, DeleteCommand::new);
  }

  @Override
  public Integer call() throws Exception {
    Bytes bytes = Notation.of(encoding).readKey("KEY", key);
    if (isPrefix && ifRevision != null) {
      throw BadSettingException.of(
          "--if-revision", ifRevision.toString(), "cannot be combined with --prefix");
    }
    JsonObject answer =
        new ClusterClient(options.read(spec))
            .write(
                "DELETE",
                isPrefix ? "/v1/kv?prefix=" + KeyPath.escaped(bytes) : KeyPath.of(bytes),
                BodyPublishers.noBody(),
                Outcomes.ifRevision(ifRevision));
    Outcomes.print(
        spec,
        json,
        answer,
        Text.format(
            "revision %d, %d deleted", answer.getLong("revision"), answer.getLong("deleted")));
    return BalsaCommand.OK;
  }
}
