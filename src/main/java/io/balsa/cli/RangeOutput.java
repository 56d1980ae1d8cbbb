package io.balsa.cli;

import io.balsa.client.KeyValue;
import io.balsa.data.Bytes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;

/** Prints items as they arrive. */
interface RangeOutput {
  void take(KeyValue item) throws CommandException;

  /** Prints the rest after the last item. */
  void end() throws CommandException;

  /** One value as it is; for people, without control characters. */
  record Value(Notation notation, Streams streams, PrintWriter out) implements RangeOutput {
    @Override
    public void take(KeyValue item) throws CommandException {
      if (notation != Notation.TEXT) {
        out.println(notation.show(item.value()));
      } else if (streams.outIsTerminal()) {
        out.println(SafeText.lines(Bytes.wrap(item.value().getBytes())));
      } else {
        try {
          streams.out().write(item.value().getBytes());
          streams.out().flush();
        } catch (IOException e) {
          throw new CommandException("cannot write the value: " + e.getMessage());
        }
      }
    }

    @Override
    public void end() {}
  }

  /** The number of keys alone. */
  record Count(long count, PrintWriter out) implements RangeOutput {
    @Override
    public void take(KeyValue item) {}

    @Override
    public void end() {
      out.println(count);
    }
  }

  /** A row for each key. */
  final class Rows implements RangeOutput {
    // In memory at a time.
    private static final int ROWS_MAX = 1_000;
    private static final int CHARACTERS_MAX = 1 << 20;

    private final Notation notation;
    private final Streams streams;
    private final PrintWriter out;
    private final Table table;
    private int rows;
    private int characters;

    Rows(Notation notation, boolean keysOnly, Streams streams, PrintWriter out) {
      this.notation = notation;
      this.streams = streams;
      this.out = out;
      table = new Table("KEY", "CREATED", "CHANGED", "VERSION", "LEASE", keysOnly ? "" : "VALUE");
    }

    @Override
    public void take(KeyValue item) {
      String value = cell(notation, item.value(), streams);
      table.row(
          notation.show(item.key()),
          item.createRevision(),
          item.modRevision(),
          item.version(),
          item.leaseId() == null ? "-" : item.leaseId(),
          value);
      characters += value.length();
      if (++rows == ROWS_MAX || characters >= CHARACTERS_MAX) {
        end();
      }
    }

    @Override
    public void end() {
      table.lines().forEach(out::println);
      rows = 0;
      characters = 0;
    }
  }

  /** One JSON object, with the fields of {@code GET /v1/kv}. */
  final class Json implements RangeOutput {
    private final Notation notation;
    private final boolean keysOnly;
    private final long revision;
    private final long count;
    private final PrintWriter out;
    private boolean isBegun;

    Json(Notation notation, boolean keysOnly, long revision, long count, PrintWriter out) {
      this.notation = notation;
      this.keysOnly = keysOnly;
      this.revision = revision;
      this.count = count;
      this.out = out;
    }

    @Override
    public void take(KeyValue item) {
      begin(",");
      JsonObject printed = new JsonObject();
      notation.put(printed, "key", item.key());
      if (!keysOnly) {
        notation.put(printed, "value", item.value());
      }
      printed
          .put("createRevision", item.createRevision())
          .put("modRevision", item.modRevision())
          .put("version", item.version());
      if (item.leaseId() != null) {
        printed.put("lease", item.leaseId());
      }
      out.print(printed.encode());
    }

    private void begin(String otherwise) {
      out.print(isBegun ? otherwise : "{\"revision\":" + revision + ",\"items\":[");
      isBegun = true;
    }

    @Override
    public void end() {
      begin("");
      out.println("],\"count\":" + count + "}");
    }
  }

  /** Returns a value as a cell of a table. A long value is shortened only on a terminal. */
  static String cell(Notation notation, Buffer value, Streams streams) {
    int bytesMax = 80;
    if (value.length() <= bytesMax || !streams.outIsTerminal()) {
      return notation.show(value);
    }
    int end = bytesMax;
    while (end > 0 && (value.getByte(end) & 0xc0) == 0x80) { // Not within a character of UTF-8.
      end--;
    }
    return notation.show(value.slice(0, end == 0 ? bytesMax : end))
        + "... ("
        + value.length()
        + " bytes)";
  }
}
