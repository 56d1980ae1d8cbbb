package io.balsa.cli;

import io.balsa.config.BadSettingException;
import io.balsa.data.Bytes;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa get}. */
@Command(
    name = "get",
    description = {
      "Print the value of a key as it is, or a table of many keys.",
      "Exit code 4 if the key or the revision does not exist."
    },
    sortOptions = false)
final class GetCommand implements Callable<Integer> {
  private static final int ITEMS_PER_CHECK = 1_000;
  static final Bytes FIRST_KEY = Bytes.utf8("\0");

  @Spec private CommandSpec spec;

  @Parameters(index = "0", paramLabel = "KEY", description = "Key, or begin of the range.")
  private String keyText;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "END",
      description = "Read all keys from KEY up to, but without, this one.")
  private String endText;

  @Option(names = "--prefix", description = "Read all keys that begin with KEY; all keys for \"\".")
  private boolean isPrefix;

  @Option(names = "--keys-only", description = "Leave out the values.")
  private boolean keysOnly;

  @Option(names = "--count", description = "Print only the number of keys.")
  private boolean countOnly;

  @Option(names = "--limit", paramLabel = "N", description = "Read at most N keys.")
  private long limit;

  @Option(
      names = "--revision",
      paramLabel = "N",
      description = "Read the keys as they were at this revision.")
  private long revision;

  @Option(
      names = "--serializable",
      description = "Read what one member has, even without a majority. It may be old.")
  private boolean serializable;

  @Option(names = Notation.OPTION, paramLabel = "FORMAT", description = Notation.HELP)
  private String encoding;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  private final ClusterOptions options;
  private final Streams streams;
  private Notation notation;
  private long items;

  private GetCommand(ClusterOptions options, Streams streams) {
    this.options = options;
    this.streams = streams;
  }

  static CommandSpec spec(Map<String, String> environment, Streams streams) {
    return ClusterOptions.command(environment, options -> new GetCommand(options, streams));
  }

  @Override
  public Integer call() throws Exception {
    notation = Notation.of(encoding);
    JsonObject range = range();
    ClusterClient cluster = new ClusterClient(options.read(spec));
    RangeReader reader = new RangeReader();
    RangeOutput output = output(reader);
    cluster.read(range, reader, item -> take(item, output));
    output.end();
    if (reader.count() == 0 && isOneKey()) {
      String hint = keyText.endsWith("/") ? "; for the keys that begin with it, add --prefix" : "";
      throw CommandException.unmet("the key does not exist" + hint, "key-not-found");
    }
    return BalsaCommand.OK;
  }

  private void take(RangeReader.Item item, RangeOutput output) throws CommandException {
    output.take(item);
    if (++items % ITEMS_PER_CHECK == 0 && spec.commandLine().getOut().checkError()) {
      throw new CommandException("cannot write to standard output"); // Such as a closed pipe.
    }
  }

  private boolean isOneKey() {
    return endText == null && !isPrefix && !countOnly;
  }

  private JsonObject range() throws BadSettingException {
    check("--limit", limit);
    check("--revision", revision);
    if (isPrefix && endText != null) {
      throw BadSettingException.of("END", endText, "cannot be combined with --prefix");
    }
    Bytes key = isPrefix ? notation.read("KEY", keyText) : notation.readKey("KEY", keyText);
    JsonObject range = new JsonObject().put("key", base64(key.isEmpty() ? FIRST_KEY : key));
    if (isPrefix) {
      range.put("range_end", base64(endOfPrefix(key)));
    } else if (endText != null) {
      range.put("range_end", base64(notation.readKey("END", endText)));
    }
    return range
        .put("limit", limit)
        .put("revision", revision)
        .put("serializable", serializable)
        .put("keys_only", keysOnly)
        .put("count_only", countOnly);
  }

  /** The first key after all that begin so; a zero byte, which stands for no end, if none is. */
  private static Bytes endOfPrefix(Bytes prefix) {
    byte[] end = prefix.toArray();
    for (int i = end.length - 1; i >= 0; i--) {
      if (end[i] != (byte) 0xff) {
        end[i]++;
        return Bytes.copyOf(end, 0, i + 1);
      }
    }
    return FIRST_KEY;
  }

  static void check(String option, long number) throws BadSettingException {
    if (number < 0) {
      throw BadSettingException.of(option, Long.toString(number), "must not be negative");
    }
  }

  private static String base64(Bytes bytes) {
    return Base64.getEncoder().encodeToString(bytes.toArray());
  }

  private RangeOutput output(RangeReader reader) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      return new RangeOutput.Json(notation, keysOnly, reader, out);
    }
    if (countOnly) {
      return new RangeOutput.Count(reader, out);
    }
    return isOneKey() && !keysOnly
        ? new RangeOutput.Value(notation, streams, out)
        : new RangeOutput.Rows(notation, keysOnly, out);
  }
}
