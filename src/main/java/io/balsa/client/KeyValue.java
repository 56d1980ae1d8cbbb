package io.balsa.client;

import io.balsa.data.Bytes;
import io.balsa.protocol.HexId;
import io.balsa.protocol.ItemJson;
import io.balsa.protocol.JsonTree;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;

/**
 * A key and its value at one revision.
 *
 * @param value the value; empty if only keys were requested
 * @param createRevision the revision at which the key was created
 * @param modRevision the revision at which the key was last modified
 * @param version the number of writes since the key was created, starting at 1
 * @param leaseId the ID of the key's lease, in lower-case hexadecimal; null for none
 */
public record KeyValue(
    Buffer key, Buffer value, long createRevision, long modRevision, long version, String leaseId) {

  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public KeyValue(JsonObject json) {
    this(ItemJson.<KeyValue>read(json, KeyValue::new));
  }

  private KeyValue(KeyValue other) {
    this(
        other.key,
        other.value,
        other.createRevision,
        other.modRevision,
        other.version,
        other.leaseId);
  }

  /** Returns the key, decoded as UTF-8. */
  public String keyText() {
    return key.toString(StandardCharsets.UTF_8);
  }

  /** Returns the value, decoded as UTF-8. */
  public String text() {
    return value.toString(StandardCharsets.UTF_8);
  }

  /**
   * Parses the value as a JSON object.
   *
   * @throws io.vertx.core.json.DecodeException if the value is not a JSON object
   */
  public JsonObject json() {
    return new JsonObject(value);
  }

  /** Returns the JSON form, as in the HTTP API. */
  public JsonObject toJson() {
    return JsonTree.encoded(
        json -> {
          json.object();
          ItemJson.write(json, toItem());
          json.endObject();
        });
  }

  io.balsa.mvcc.command.KeyValue toItem() {
    return new io.balsa.mvcc.command.KeyValue(
        Bytes.wrap(key.getBytes()),
        Bytes.wrap(value.getBytes()),
        createRevision,
        modRevision,
        version,
        leaseId == null ? 0 : HexId.parse(leaseId, "leaseId"));
  }
}
