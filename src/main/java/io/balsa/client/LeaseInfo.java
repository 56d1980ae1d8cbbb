package io.balsa.client;

import io.vertx.core.json.JsonObject;

/**
 * The state of a lease in the cluster.
 *
 * @param id the lease ID, in lower-case hexadecimal
 * @param ttlSeconds the granted TTL, which may be longer than the requested one
 * @param remainingSeconds the remaining TTL, by the responding member's clock
 */
public record LeaseInfo(String id, long ttlSeconds, long remainingSeconds) {
  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public LeaseInfo(JsonObject json) {
    this(json.getString("id"), json.getLong("ttlSeconds"), json.getLong("remainingSeconds"));
  }

  /** Returns the JSON form. */
  public JsonObject toJson() {
    return new JsonObject()
        .put("id", id)
        .put("ttlSeconds", ttlSeconds)
        .put("remainingSeconds", remainingSeconds);
  }
}
