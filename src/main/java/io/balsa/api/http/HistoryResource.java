package io.balsa.api.http;

import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Reply.Sample;
import io.balsa.engine.request.Request;
import io.balsa.protocol.JsonWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** How the member was in the last ten minutes: {@code /v1/history}. */
final class HistoryResource {
  private static final List<String> PARAMETERS = List.of("after", "timeoutMs");

  private final long requestTimeoutMillis;

  HistoryResource(long requestTimeoutMillis) {
    this.requestTimeoutMillis = requestTimeoutMillis;
  }

  void get(Exchange exchange) {
    Query query = exchange.query(PARAMETERS);
    long after = query.number("after", 0, Long.MAX_VALUE, -1);
    exchange.call(
        new Request.History(),
        query.timeoutMillis(requestTimeoutMillis),
        Reply.History.class,
        reply -> JsonReply.send(exchange, reply, parts(reply, after)));
  }

  private static List<Consumer<JsonWriter>> parts(Reply.History history, long after) {
    List<Consumer<JsonWriter>> parts = new ArrayList<>();
    parts.add(
        json -> {
          json.object();
          json.number("nowMillis", history.nowMillis());
          json.array("samples");
        });
    for (Sample sample : history.samples()) {
      if (sample.atMillis() > after) {
        parts.add(json -> write(json, sample));
      }
    }
    parts.add(
        json -> {
          json.endArray();
          json.endObject();
        });
    return parts;
  }

  private static void write(JsonWriter json, Sample sample) {
    json.object();
    json.number("atMillis", sample.atMillis());
    json.number("term", sample.term());
    json.id("leader", sample.leader());
    json.number("revision", sample.revision());
    json.number("reads", sample.reads());
    json.number("requestsFailed", sample.requestsFailed());
    json.number("writeMicrosP50", sample.writeMicrosP50());
    json.number("writeMicrosP99", sample.writeMicrosP99());
    json.number("fsyncs", sample.fsyncs());
    json.number("fsyncMicros", sample.fsyncMicros());
    json.number("liveBytes", sample.liveBytes());
    json.number("inUseBytes", sample.inUseBytes());
    json.number("diskBytes", sample.diskBytes());
    json.number("memoryBytes", sample.memoryBytes());
    json.endObject();
  }
}
