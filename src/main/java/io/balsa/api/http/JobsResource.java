package io.balsa.api.http;

import io.balsa.client.job.JobReport;
import io.balsa.client.recipe.RecipeKeys;
import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.OpResult;
import io.balsa.port.LongAnswer;
import io.balsa.protocol.JsonWriter;
import io.balsa.protocol.PageToken;
import io.balsa.protocol.RangePage;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Serves {@code /v1/jobs}, which lists the scheduled jobs and their state one page at a time.
 *
 * <p>A job's state is stored in several ordinary keys. This class reads them with the permissions
 * of the request's user, and responds with a {@link JobReport} for each job. The keys of one job
 * are never split between two pages.
 */
final class JobsResource {
  private static final List<String> PARAMETERS = List.of("after", "timeoutMs");
  private static final Bytes JOBS = Bytes.utf8(RecipeKeys.JOBS);
  // These three limits bound the JSON that one event loop task parses. No valid job record is long
  // enough to be truncated.
  private static final int READ_KEYS_MAX = 1_000;
  private static final int READ_BYTES_MAX = 128 << 10;
  private static final int VALUE_BYTES_MAX = 16 << 10;
  // These estimate heap use: the overhead of each key, and how many copies of its bytes exist (as
  // read, as parsed, and quoted in a warning).
  private static final int KEY_HEAP_BYTES = 400;
  private static final int COPIES = 4;

  private final Exchange exchange;
  private final long deadlineNanos;
  private final List<KeyValue> keys = new ArrayList<>();
  private boolean isLong;

  private JobsResource(Exchange exchange, long timeoutMillis) {
    this.exchange = exchange;
    this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
  }

  static void serve(Exchange exchange) {
    Query query = exchange.query(PARAMETERS);
    RangePage page = RangePage.of(JOBS, query.has("after") ? query.text("after") : null, 0);
    long timeoutMillis = query.timeoutMillis(exchange.loop().options().timeouts().requestMillis());
    new JobsResource(exchange, timeoutMillis).read(page);
  }

  private void read(RangePage page) {
    exchange.call(
        new Request.Read(page.read(READ_KEYS_MAX, false), false, null, READ_BYTES_MAX),
        Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime())),
        Reply.Done.class,
        reply -> onPageRead(reply, page.revision(reply)));
  }

  private void onPageRead(Reply.Done reply, long revision) {
    if (!exchange.isOpen()) {
      exchange.breakOff();
      return;
    }
    OpResult.Ranged read = (OpResult.Ranged) reply.result();
    reserveMemory(read.items());
    keys.addAll(read.items());
    if (!read.more()) {
      send(reply, revision, keys, null);
      return;
    }
    int end = startOfLastJob();
    if (end == 0) {
      read(new RangePage(JOBS, after(keys.size(), revision), revision));
    } else {
      send(reply, revision, keys.subList(0, end), after(end, revision));
    }
  }

  private void reserveMemory(List<KeyValue> items) {
    long bytes = 0;
    for (KeyValue item : items) {
      bytes += KEY_HEAP_BYTES + item.key().length() + item.value().length();
      bytes += (COPIES - 1L) * (item.key().length() + value(item).length());
    }
    if (bytes >= LongAnswer.BYTES_MIN) {
      exchange.holdAnswer(bytes);
      isLong = true;
    }
  }

  private int startOfLastJob() {
    Bytes last = keys.get(keys.size() - 1).key();
    int slash = JOBS.length();
    while (slash < last.length() && last.at(slash) != '/') {
      slash++;
    }
    if (slash == last.length()) { // The key belongs to no job.
      return keys.size();
    }
    Bytes job = last.slice(0, slash + 1);
    int start = keys.size();
    while (start > 0 && keys.get(start - 1).key().startsWith(job)) {
      start--;
    }
    return start;
  }

  private PageToken after(int count, long revision) {
    return new PageToken(revision, 0, JOBS, keys.get(count - 1).key());
  }

  private void send(Reply reply, long revision, List<KeyValue> completeJobKeys, PageToken next) {
    if (isLong) {
      JsonReply.sendPaced(exchange, () -> parts(revision, completeJobKeys, next));
    } else {
      JsonReply.send(exchange, reply, parts(revision, completeJobKeys, next));
    }
  }

  private static List<Consumer<JsonWriter>> parts(
      long revision, List<KeyValue> completeJobKeys, PageToken next) {
    long now = System.currentTimeMillis();
    List<Consumer<JsonWriter>> parts = new ArrayList<>();
    parts.add(
        json -> {
          json.object();
          json.number("revision", revision);
          json.number("nowMillis", now);
          json.array("jobs");
        });
    JobReport.of(completeJobKeys.stream().map(JobsResource::toClientKeyValue).toList(), now)
        .forEach(job -> parts.add(json -> write(json, job)));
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

  static io.balsa.client.KeyValue toClientKeyValue(KeyValue item) {
    return new io.balsa.client.KeyValue(
        Buffer.buffer(item.key().toArray()),
        Buffer.buffer(value(item).toArray()),
        item.createRevision(),
        item.modRevision(),
        item.version(),
        null);
  }

  private static Bytes value(KeyValue item) {
    return item.value().slice(0, Math.min(item.value().length(), VALUE_BYTES_MAX));
  }

  private static void write(JsonWriter json, JobReport job) {
    json.object();
    job.toJson().forEach(field -> json.value(field.getKey(), field.getValue()));
    json.endObject();
  }
}
