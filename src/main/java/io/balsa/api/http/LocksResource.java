package io.balsa.api.http;

import io.balsa.client.KeyValue;
import io.balsa.client.listing.LockKind;
import io.balsa.client.listing.LockReport;
import io.balsa.protocol.JsonWriter;
import io.vertx.core.json.JsonArray;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Serves {@code /v1/locks}, which lists a {@link LockReport} for each lock of one kind. */
final class LocksResource {
  private static final List<String> PARAMETERS = List.of("kind", "after", "timeoutMs");
  private static final List<String> KINDS =
      Stream.of(LockKind.values()).map(kind -> kind.name().toLowerCase(Locale.ROOT)).toList();
  // These two limits bound the JSON of one lock, which an event loop writes in one task.
  private static final int LISTED_KEYS_MAX = 100;
  private static final int VALUE_BYTES_MAX = 1 << 10;

  private LocksResource() {}

  static void serve(Exchange exchange) {
    Query query = exchange.query(PARAMETERS);
    LockKind kind =
        query.has("kind")
            ? LockKind.valueOf(query.choice("kind", KINDS).toUpperCase(Locale.ROOT))
            : LockKind.LOCK;
    new GroupedRead(exchange, kind.prefix(), VALUE_BYTES_MAX)
        .serveByWorker(
            query,
            "locks",
            items -> LockReport.of(kind, items),
            (json, lock) -> write(json, kind, lock));
  }

  private static void write(JsonWriter json, LockKind kind, LockReport lock) {
    json.text("name", kind.writtenName(lock.storedName()));
    json.text("storedName", lock.storedName());
    json.number("holderCount", lock.holders().size());
    json.number("waiterCount", lock.waiters().size());
    json.value("holders", oldest(lock.holders()));
    json.value("waiters", oldest(lock.waiters()));
  }

  private static JsonArray oldest(List<KeyValue> keys) {
    return new JsonArray(keys.stream().limit(LISTED_KEYS_MAX).map(KeyValue::toJson).toList());
  }
}
