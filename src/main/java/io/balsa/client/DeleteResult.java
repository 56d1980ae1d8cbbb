package io.balsa.client;

import io.vertx.core.json.JsonObject;

/**
 * The result of a delete.
 *
 * @param revision the store's revision after the delete; a new one only if a key was deleted
 * @param deleted the number of deleted keys
 */
public record DeleteResult(long revision, long deleted) {
  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public DeleteResult(JsonObject json) {
    this(json.getLong("revision"), json.getLong("deleted"));
  }

  /** Returns the JSON form. */
  public JsonObject toJson() {
    return new JsonObject().put("revision", revision).put("deleted", deleted);
  }
}
