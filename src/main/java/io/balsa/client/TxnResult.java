package io.balsa.client;

import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * The result of a transaction.
 *
 * @param revision the store's revision after the transaction; a new one only if a key changed
 * @param succeeded whether all conditions held
 * @param results the results of the executed operations, in order
 */
public record TxnResult(long revision, boolean succeeded, List<OperationResult> results) {
  /** Creates an instance with an immutable copy of the list. */
  public TxnResult {
    results = List.copyOf(results);
  }

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public TxnResult(JsonObject json) {
    this(
        json.getLong("revision"),
        json.getBoolean("succeeded"),
        JsonBytes.list(json, "results", OperationResult::new));
  }

  /** Returns the JSON form, as in the HTTP API. */
  public JsonObject toJson() {
    return new JsonObject()
        .put("revision", revision)
        .put("succeeded", succeeded)
        .put("results", JsonBytes.array(results, OperationResult::toJson));
  }
}
