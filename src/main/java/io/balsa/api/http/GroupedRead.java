package io.balsa.api.http;

import io.balsa.client.link.LocalResults;
import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.OpResult;
import io.balsa.port.LongAnswer;
import io.balsa.protocol.JsonWriter;
import io.balsa.protocol.PageToken;
import io.balsa.protocol.RangePage;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reads one page of a list of jobs, locks or partitions, with the permissions of the request's
 * user.
 *
 * <p>Each element of such a list is stored in a group of ordinary keys, {@code PREFIX/NAME/...}. A
 * group is never split between two pages. The keys count against the memory for responses, so a
 * group that is too large for that memory is refused.
 */
final class GroupedRead {
  // These two limits bound a page, unless a single group exceeds them.
  private static final int READ_KEYS_MAX = 1_000;
  private static final int READ_BYTES_MAX = 128 << 10;
  // These estimate heap use: the overhead of each key, and how many copies of its bytes exist (as
  // read, as parsed, and quoted in a warning).
  private static final int KEY_HEAP_BYTES = 400;
  private static final int COPIES = 4;

  private final Exchange exchange;
  private final Bytes prefix;
  private final int valueBytesMax;
  private final List<KeyValue> keys = new ArrayList<>();
  private long deadlineNanos;
  private long revision;
  private PageToken next; // Null for the last page.

  /** Prepares a read. Values that are longer than {@code valueBytesMax} are truncated. */
  GroupedRead(Exchange exchange, String prefix, int valueBytesMax) {
    this.exchange = exchange;
    this.prefix = Bytes.utf8(prefix);
    this.valueBytesMax = valueBytesMax;
  }

  /**
   * Reads the page that the parameter {@code after} names, within {@code timeoutMs}, and responds
   * with a list in the given field. A worker thread derives the list from the page's keys, because
   * that cost has no small bound, as with a long queue or thousands of partitions.
   */
  <T> void serveByWorker(
      Query query,
      String field,
      Function<List<io.balsa.client.KeyValue>, List<T>> derive,
      BiConsumer<JsonWriter, T> write) {
    RangePage page = RangePage.of(prefix, query.has("after") ? query.text("after") : null, 0);
    long timeoutMillis = query.timeoutMillis(exchange.loop().options().timeouts().requestMillis());
    deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    read(
        page,
        reply ->
            exchange.offload(
                () -> parts(field, derive.apply(items()), write),
                parts -> JsonReply.send(exchange, reply, parts)));
  }

  /** Writes the fields of an element that is already a JSON object. */
  static void writeFields(JsonWriter json, JsonObject element) {
    element.forEach(field -> json.value(field.getKey(), field.getValue()));
  }

  private void read(RangePage page, Consumer<Reply> then) {
    exchange.call(
        new Request.Read(page.read(READ_KEYS_MAX, false), false, null, READ_BYTES_MAX),
        Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime())),
        Reply.Done.class,
        reply -> {
          revision = page.revision(reply);
          onPageRead(reply, then);
        });
  }

  private void onPageRead(Reply.Done reply, Consumer<Reply> then) {
    if (!exchange.isOpen()) {
      exchange.breakOff();
      return;
    }
    OpResult.Ranged read = (OpResult.Ranged) reply.result();
    reserveMemory(read.items());
    keys.addAll(read.items());
    if (read.more()) {
      int end = startOfLastGroup();
      if (end == 0) {
        read(new RangePage(prefix, afterLastKey(), revision), then);
        return;
      }
      keys.subList(end, keys.size()).clear();
      next = afterLastKey();
    }
    then.accept(reply);
  }

  private void reserveMemory(List<KeyValue> items) {
    long bytes = 0;
    for (KeyValue item : items) {
      bytes += KEY_HEAP_BYTES + item.key().length() + item.value().length();
      bytes += (COPIES - 1L) * (item.key().length() + value(item, valueBytesMax).length());
    }
    if (bytes >= LongAnswer.BYTES_MIN) {
      exchange.holdAnswer(bytes);
    }
  }

  private int startOfLastGroup() {
    Bytes last = keys.get(keys.size() - 1).key();
    int slash = prefix.length();
    while (slash < last.length() && last.at(slash) != '/') {
      slash++;
    }
    if (slash == last.length()) { // The key belongs to no group.
      return keys.size();
    }
    Bytes group = last.slice(0, slash + 1);
    if (keys.get(0).key().startsWith(group)) { // Spares a large group a search after each read.
      return 0;
    }
    int start = keys.size();
    while (keys.get(start - 1).key().startsWith(group)) {
      start--;
    }
    return start;
  }

  private PageToken afterLastKey() {
    return new PageToken(revision, 0, prefix, keys.get(keys.size() - 1).key());
  }

  /** Returns the keys of the page's groups. */
  private List<io.balsa.client.KeyValue> items() {
    return keys.stream().map(item -> toClientKeyValue(item, valueBytesMax)).toList();
  }

  /** Returns the parts of the response, which has the elements in a field of this name. */
  private <T> List<Consumer<JsonWriter>> parts(
      String field, List<T> elements, BiConsumer<JsonWriter, T> write) {
    List<Consumer<JsonWriter>> parts = new ArrayList<>();
    parts.add(
        json -> {
          json.object();
          json.number("revision", revision);
          json.number("nowMillis", System.currentTimeMillis());
          json.array(field);
        });
    for (T element : elements) {
      parts.add(
          json -> {
            json.object();
            write.accept(json, element);
            json.endObject();
          });
    }
    parts.add(
        json -> {
          json.endArray();
          if (next != null) {
            json.text("next", next.encode());
          }
          json.endObject();
        });
    return parts;
  }

  static io.balsa.client.KeyValue toClientKeyValue(KeyValue item, int valueBytesMax) {
    return LocalResults.item(item, value(item, valueBytesMax));
  }

  /** Truncates between two UTF-8 characters, so that text stays text. */
  private static Bytes value(KeyValue item, int bytesMax) {
    Bytes value = item.value();
    int end = Math.min(value.length(), bytesMax);
    while (end > 0 && end < value.length() && (value.at(end) & 0xC0) == 0x80) {
      end--;
    }
    return value.slice(0, end);
  }
}
