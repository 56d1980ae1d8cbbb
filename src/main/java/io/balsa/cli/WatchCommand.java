package io.balsa.cli;

import io.balsa.client.Change;
import io.balsa.client.JsonBytes;
import io.balsa.client.KeyValue;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa watch}. */
@Command(
    name = "watch",
    description = {
      "Print the changes of a key, or of all keys with a prefix, as they happen.",
      "Resumes after a disconnect without gaps or duplicates. Exit code 4 if changes are compacted."
    },
    sortOptions = false)
final class WatchCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "KEY", description = "Key to watch.")
  private String keyText;

  @Option(
      names = "--prefix",
      description = "Watch all keys with the prefix KEY; every key for \"\".")
  private boolean isPrefix;

  @Option(
      names = "--from",
      paramLabel = "N",
      description = "Start at this revision. Default: the next change.")
  private long from;

  @Option(names = "--previous", description = "Also show the previous value.")
  private boolean previous;

  @Option(
      names = "--events",
      paramLabel = "N",
      description = "Exit after N events. One event holds all changes in a revision.")
  private long eventsMax;

  @Option(names = Notation.OPTION, paramLabel = "FORMAT", description = Notation.HELP)
  private String encoding;

  @Option(names = "--json", description = "Print JSON, one line per event.")
  private boolean json;

  private final ClusterOptions options;
  private final Streams streams;
  private Notation notation;
  private Table table;
  private long events;

  WatchCommand(ClusterOptions options, Streams streams) {
    this.options = options;
    this.streams = streams;
  }

  @Override
  public Integer call() throws Exception {
    notation = Notation.of(encoding);
    Buffer key = isPrefix ? notation.read("KEY", keyText) : notation.readKey("KEY", keyText);
    GetCommand.check("--from", from);
    GetCommand.check("--events", eventsMax);
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    table =
        previous
            ? new Table("REVISION", "TYPE", "KEY", "VALUE", "PREVIOUS")
            : new Table("REVISION", "TYPE", "KEY", "VALUE");
    WatchOptions watched =
        isPrefix ? new WatchOptions().setPrefix(key) : new WatchOptions().setKey(key);
    watched.setFrom(from).setPrevious(previous);
    Consumer<String> onLoss =
        reason -> err.println("balsa: reconnecting: " + SafeText.line(reason));
    try (Cluster cluster = options.open(spec)) {
      cluster.follow(
          cluster.read(() -> cluster.client().watch(watched, onLoss)),
          false,
          event -> {
            print(event, out);
            return ++events != eventsMax && !out.checkError();
          });
    }
    return BalsaCommand.OK;
  }

  private void print(WatchEvent event, PrintWriter out) {
    if (json) {
      JsonObject document = event.toJson();
      document.getJsonArray("changes").forEach(change -> write((JsonObject) change));
      out.println(document.encode());
    } else {
      event.changes().forEach(change -> row(event.revision(), change));
      table.lines().forEach(out::println);
    }
  }

  /** Replaces the bytes of a change by their notation. */
  private void write(JsonObject item) {
    if (notation == Notation.TEXT) {
      return;
    }
    for (String name : new String[] {"key", "value"}) {
      Buffer bytes = JsonBytes.find(item, name).orElse(null);
      if (bytes != null) {
        item.remove(name);
        item.remove(name + "Base64");
        notation.put(item, name, bytes);
      }
    }
    if (item.getValue("previous") instanceof JsonObject before) {
      write(before);
    }
  }

  private void row(long revision, Change change) {
    String type = change.isDelete() ? "delete" : "put";
    String key = notation.show(change.key());
    String value = shown(change.isDelete() ? null : change.item());
    if (previous) {
      table.row(revision, type, key, value, shown(change.previous()));
    } else {
      table.row(revision, type, key, value);
    }
  }

  private String shown(KeyValue item) {
    return item == null ? "-" : RangeOutput.cell(notation, item.value(), streams);
  }
}
