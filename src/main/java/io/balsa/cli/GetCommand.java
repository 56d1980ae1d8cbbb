package io.balsa.cli;

import io.balsa.client.Consistency;
import io.balsa.client.GetOptions;
import io.balsa.client.KeyValue;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.watch.PageReader;
import io.balsa.config.BadSettingException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.PrintWriter;
import java.util.List;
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
      "Print the raw value of a key, or a table of a key range.",
      "Exit code 4 if the key or the revision does not exist."
    },
    sortOptions = false)
final class GetCommand implements Callable<Integer> {
  private static final String FIRST_KEY = "\0"; // As the end of a range: no end.

  @Spec private CommandSpec spec;

  @Parameters(index = "0", paramLabel = "KEY", description = "Key, or start of the range.")
  private String keyText;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "END",
      description = "End of the range (exclusive).")
  private String endText;

  @Option(
      names = "--prefix",
      description = "Read all keys with the prefix KEY; every key for \"\".")
  private boolean isPrefix;

  @Option(names = "--keys-only", description = "Omit the values.")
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
      description = "Serializable read: works without quorum, but may be stale.")
  private boolean serializable;

  @Option(names = Notation.OPTION, paramLabel = "FORMAT", description = Notation.HELP)
  private String encoding;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  private final ClusterOptions options;
  private final Streams streams;
  private Notation notation;

  GetCommand(ClusterOptions options, Streams streams) {
    this.options = options;
    this.streams = streams;
  }

  @Override
  public Integer call() throws Exception {
    notation = Notation.of(encoding);
    check("--limit", limit);
    check("--revision", revision);
    if (isPrefix && endText != null) {
      throw BadSettingException.of("END", endText, "cannot be combined with --prefix");
    }
    Buffer key = isPrefix ? notation.read("KEY", keyText) : notation.readKey("KEY", keyText);
    Buffer end = endText == null ? Buffer.buffer() : notation.readKey("END", endText);
    long wanted = countOnly ? 0 : limit == 0 ? Long.MAX_VALUE : limit;
    RangeOptions range =
        new RangeOptions()
            .setPrefix(key)
            .setRevision(revision)
            .setConsistency(serializable ? Consistency.SERIALIZABLE : Consistency.LINEARIZABLE)
            .setKeysOnly(keysOnly || countOnly);
    if (wanted <= RangeOptions.LIMIT_MAX) {
      range.setLimit((int) Math.max(1, wanted));
    }
    try (Cluster cluster = options.open(spec)) {
      PageReader pages =
          revision == 0 && isPrefix
              ? cluster.commands().pages(range)
              : PageReader.byKeys(page -> read(cluster, key, end, page), range);
      print(cluster, pages, wanted);
    }
    return BalsaCommand.OK;
  }

  /**
   * The client reads no range between two keys, and does not tell the store's current revision with
   * one key or with old ones.
   */
  private Future<RangeResult> read(Cluster cluster, Buffer key, Buffer end, RangeOptions page) {
    if (revision == 0 && isOneValue()) {
      return cluster
          .client()
          .get(key, new GetOptions().setConsistency(page.getConsistency()))
          .map(item -> item == null ? List.<KeyValue>of() : List.of(item))
          .map(items -> new RangeResult(0, items.size(), items, null));
    }
    return cluster
        .commands()
        .range(
            key.length() == 0 ? Buffer.buffer(FIRST_KEY) : key,
            isPrefix ? endOfPrefix(key) : end,
            page);
  }

  private void print(Cluster cluster, PageReader pages, long wanted)
      throws CommandException, InterruptedException {
    RangeResult page = cluster.read(pages::next);
    long count = page.count();
    RangeOutput output = output(page.revision(), count);
    for (long left = wanted; ; page = cluster.read(pages::next)) {
      for (KeyValue item : page.items()) {
        if (left-- > 0) {
          output.take(item);
        }
      }
      if (left <= 0 || page.next() == null) {
        break;
      }
      if (spec.commandLine().getOut().checkError()) {
        throw new CommandException("cannot write to standard output"); // Such as a closed pipe.
      }
    }
    output.end();
    if (count == 0 && isOneKey()) {
      String hint = keyText.endsWith("/") ? "; for the keys that begin with it, add --prefix" : "";
      throw CommandException.unmet("the key does not exist" + hint);
    }
  }

  private boolean isOneKey() {
    return endText == null && !isPrefix && !countOnly;
  }

  private boolean isOneValue() {
    return isOneKey() && !keysOnly && !json;
  }

  /** The first key after all that begin so. */
  private static Buffer endOfPrefix(Buffer prefix) {
    for (int i = prefix.length() - 1; i >= 0; i--) {
      if (prefix.getByte(i) != (byte) 0xff) {
        return Buffer.buffer(prefix.getBytes(0, i)).appendByte((byte) (prefix.getByte(i) + 1));
      }
    }
    return Buffer.buffer(FIRST_KEY);
  }

  static void check(String option, long number) throws BadSettingException {
    if (number < 0) {
      throw BadSettingException.of(option, Long.toString(number), "must not be negative");
    }
  }

  private RangeOutput output(long storeRevision, long count) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      return new RangeOutput.Json(notation, keysOnly, storeRevision, count, out);
    }
    if (countOnly) {
      return new RangeOutput.Count(count, out);
    }
    return isOneValue()
        ? new RangeOutput.Value(notation, streams, out)
        : new RangeOutput.Rows(notation, keysOnly, streams, out);
  }
}
