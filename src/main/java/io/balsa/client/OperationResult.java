package io.balsa.client;

import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * The result of one operation of a transaction. Components that do not apply to its kind are 0,
 * false or empty.
 *
 * @param kind {@code put}, {@code delete}, {@code get} or {@code txn}
 * @param revision for a put, the key's mod revision
 * @param deleted for a delete, the number of deleted keys
 * @param count for a get, the number of keys in the whole range
 * @param items for a get, the items that were read
 * @param succeeded for a nested transaction, whether its conditions held
 * @param results for a nested transaction, the results of the executed operations, in order
 */
public record OperationResult(
    String kind,
    long revision,
    long deleted,
    long count,
    List<KeyValue> items,
    boolean succeeded,
    List<OperationResult> results) {
  /** Creates an instance with immutable copies of the lists. */
  public OperationResult {
    items = List.copyOf(items);
    results = List.copyOf(results);
  }

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public OperationResult(JsonObject json) {
    this(
        json.fieldNames().iterator().next(),
        json.getJsonObject(json.fieldNames().iterator().next()));
  }

  private OperationResult(String kind, JsonObject fields) {
    this(
        kind,
        fields.getLong("revision", 0L),
        fields.getLong("deleted", 0L),
        fields.getLong("count", 0L),
        JsonBytes.list(fields, "items", KeyValue::new),
        fields.getBoolean("succeeded", false),
        JsonBytes.list(fields, "results", OperationResult::new));
  }

  /** Returns the result of a put. */
  public static OperationResult put(long revision) {
    return new OperationResult("put", revision, 0, 0, List.of(), false, List.of());
  }

  /** Returns the result of a delete. */
  public static OperationResult delete(long deleted) {
    return new OperationResult("delete", 0, deleted, 0, List.of(), false, List.of());
  }

  /** Returns the result of a get. */
  public static OperationResult get(long count, List<KeyValue> items) {
    return new OperationResult("get", 0, 0, count, items, false, List.of());
  }

  /** Returns the result of a nested transaction. */
  public static OperationResult txn(boolean succeeded, List<OperationResult> results) {
    return new OperationResult("txn", 0, 0, 0, List.of(), succeeded, results);
  }

  /** Returns the JSON form, as in the HTTP API. */
  public JsonObject toJson() {
    JsonObject fields = new JsonObject();
    switch (kind) {
      case "put" -> fields.put("revision", revision);
      case "delete" -> fields.put("deleted", deleted);
      case "get" ->
          fields.put("count", count).put("items", JsonBytes.array(items, KeyValue::toJson));
      default ->
          fields
              .put("succeeded", succeeded)
              .put("results", JsonBytes.array(results, OperationResult::toJson));
    }
    return new JsonObject().put(kind, fields);
  }
}
