package io.balsa.client;

import io.balsa.protocol.JsonField;
import io.balsa.protocol.TxnJson;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;

/**
 * A condition of a transaction. For a missing key, the version, revisions and lease are 0, and any
 * comparison of the value is false.
 *
 * @param target {@code value}, {@code version}, {@code createRevision}, {@code modRevision} or
 *     {@code lease}
 * @param op {@code =}, {@code !=}, {@code <} or {@code >}, with the key's target as the left
 *     operand
 * @param operand a {@link Buffer} for a value, a {@link Long} for a version or revision, or a
 *     string for a lease ID, where {@code "0"} means no lease
 */
public record Condition(Buffer key, String target, String op, Object operand) {
  private static final String VALUE = "value";

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public Condition(JsonObject json) {
    this(TxnJson.<Condition>condition(json, Condition::new));
  }

  private Condition(Condition other) {
    this(other.key, other.target, other.op, other.operand);
  }

  /** Returns a condition that the key has this value. */
  public static Condition valueIs(String key, Buffer value) {
    return new Condition(Buffer.buffer(key), VALUE, "=", value);
  }

  /** Returns a condition that the key's value is this string, encoded as UTF-8. */
  public static Condition valueIs(String key, String value) {
    return valueIs(key, Buffer.buffer(value));
  }

  /** Returns a condition that the key was last modified at this revision. */
  public static Condition modRevisionIs(String key, long revision) {
    return new Condition(Buffer.buffer(key), "modRevision", "=", revision);
  }

  /** Returns a condition that the key was created at this revision, and not deleted since. */
  public static Condition createRevisionIs(String key, long revision) {
    return new Condition(Buffer.buffer(key), "createRevision", "=", revision);
  }

  /** Returns a condition that the key has this version: the number of writes since its creation. */
  public static Condition versionIs(String key, long version) {
    return new Condition(Buffer.buffer(key), "version", "=", version);
  }

  /** Returns a condition that the key exists. */
  public static Condition exists(String key) {
    return new Condition(Buffer.buffer(key), "version", ">", 0L);
  }

  /** Returns a condition that the key does not exist. */
  public static Condition missing(String key) {
    return versionIs(key, 0);
  }

  /** Returns the JSON form, as in the HTTP API. */
  public JsonObject toJson() {
    return JsonField.encoded(TxnJson.condition(key, target, op, operand));
  }
}
