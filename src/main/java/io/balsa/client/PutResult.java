package io.balsa.client;

import io.vertx.core.json.JsonObject;

/**
 * The result of a put.
 *
 * @param revision the revision of the write, which is the key's new mod revision
 * @param version the number of writes since the key was created, starting at 1
 */
public record PutResult(long revision, long version) {
  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public PutResult(JsonObject json) {
    this(json.getLong("revision"), json.getLong("version"));
  }

  /** Returns the JSON form. */
  public JsonObject toJson() {
    return new JsonObject().put("revision", revision).put("version", version);
  }
}
