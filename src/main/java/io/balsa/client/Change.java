package io.balsa.client;

import io.balsa.protocol.ItemJson;
import io.balsa.protocol.JsonTree;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;

/**
 * A change to one key.
 *
 * @param isDelete true for a delete, false for a put
 * @param item the item after the change; for a delete, only its key and mod revision are meaningful
 * @param previous the item before the change; null if the watch did not request it or the key did
 *     not exist. It may also be null if the change is at or below the compaction revision.
 */
public record Change(boolean isDelete, KeyValue item, KeyValue previous) {
  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public Change(JsonObject json) {
    this(ItemJson.<KeyValue, Change>read(json, KeyValue::new, Change::new));
  }

  private Change(Change other) {
    this(other.isDelete, other.item, other.previous);
  }

  /** Returns the changed key. */
  public Buffer key() {
    return item.key();
  }

  /** Returns the JSON form, as in the HTTP API. */
  public JsonObject toJson() {
    return JsonTree.encoded(
        json ->
            ItemJson.write(
                json,
                new io.balsa.mvcc.command.Change(
                    isDelete, item.toItem(), previous == null ? null : previous.toItem())));
  }
}
