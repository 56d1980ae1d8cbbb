package io.balsa.client;

import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * One page of a range.
 *
 * @param revision the revision at which the range was read, the same for all its pages
 * @param count the number of keys in the whole range
 * @param items the items of this page, in key order
 * @param next the continuation token for {@link RangeOptions#setAfter}; null on the last page
 */
public record RangeResult(long revision, long count, List<KeyValue> items, String next) {
  /** Creates an instance with an immutable copy of the list. */
  public RangeResult {
    items = List.copyOf(items);
  }

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public RangeResult(JsonObject json) {
    this(
        json.getLong("revision"),
        json.getLong("count"),
        JsonBytes.list(json, "items", KeyValue::new),
        json.getString("next"));
  }

  /** Returns the JSON form, as in the HTTP API. */
  public JsonObject toJson() {
    JsonObject json =
        new JsonObject()
            .put("revision", revision)
            .put("count", count)
            .put("items", JsonBytes.array(items, KeyValue::toJson));
    if (next != null) {
      json.put("next", next);
    }
    return json;
  }
}
