package io.balsa.client;

import io.balsa.protocol.JsonField;
import io.balsa.protocol.TxnJson;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;

/**
 * An operation of a transaction.
 *
 * @param kind {@code put}, {@code delete}, {@code get} or {@code txn}
 * @param key the key of a put, or of a single-key delete or get; otherwise null
 * @param prefix the prefix of a multi-key delete or get; otherwise null
 * @param value the value of a put; otherwise null
 * @param leaseId the lease of a put; null for none
 * @param limit the maximum number of items of a get, 1 to {@link RangeOptions#LIMIT_MAX}
 * @param txn the nested transaction; otherwise null
 */
public record Operation(
    String kind, Buffer key, Buffer prefix, Buffer value, String leaseId, int limit, Txn txn) {
  private static final String PUT = "put";
  private static final String DELETE = "delete";
  private static final String GET = "get";
  private static final String TXN = "txn";

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public Operation(JsonObject json) {
    this(
        TxnJson.<Operation>operation(
            json,
            (kind, key, prefix, value, leaseId, limit, txn) ->
                new Operation(
                    kind, key, prefix, value, leaseId, limit, txn == null ? null : new Txn(txn))));
  }

  private Operation(Operation other) {
    this(other.kind, other.key, other.prefix, other.value, other.leaseId, other.limit, other.txn);
  }

  /** Returns an operation that writes a key. */
  public static Operation put(String key, Buffer value) {
    return put(key, value, null);
  }

  /**
   * Returns an operation that writes a key and attaches it to a lease.
   *
   * @param leaseId the lease ID; null for none
   */
  public static Operation put(String key, Buffer value, String leaseId) {
    return new Operation(PUT, Buffer.buffer(key), null, value, leaseId, 0, null);
  }

  /** Returns an operation that writes a string as UTF-8. */
  public static Operation put(String key, String value) {
    return put(key, Buffer.buffer(value));
  }

  /** Returns an operation that writes a JSON object. */
  public static Operation put(String key, JsonObject value) {
    return put(key, value.toBuffer());
  }

  /** Returns an operation that deletes a key. */
  public static Operation delete(String key) {
    return new Operation(DELETE, Buffer.buffer(key), null, null, null, 0, null);
  }

  /** Returns an operation that deletes all keys with a prefix, which must not be empty. */
  public static Operation deletePrefix(String prefix) {
    return new Operation(DELETE, null, Buffer.buffer(prefix), null, null, 0, null);
  }

  /** Returns an operation that reads a key. It sees the transaction's earlier writes. */
  public static Operation get(String key) {
    return new Operation(GET, Buffer.buffer(key), null, null, null, RangeOptions.LIMIT, null);
  }

  /**
   * Returns an operation that reads the keys with a prefix. It sees the transaction's earlier
   * writes.
   *
   * @param limit the maximum number of items, 1 to {@link RangeOptions#LIMIT_MAX}
   */
  public static Operation getPrefix(String prefix, int limit) {
    return new Operation(GET, null, Buffer.buffer(prefix), null, null, limit, null);
  }

  /** Returns an operation that executes a nested transaction. */
  public static Operation nested(Txn txn) {
    return new Operation(TXN, null, null, null, null, 0, txn);
  }

  /** Returns the JSON form, as in the HTTP API. */
  public JsonObject toJson() {
    return JsonField.encoded(
        TxnJson.operation(
            kind, key, prefix, value, leaseId, limit, txn == null ? null : txn.toJson()));
  }
}
