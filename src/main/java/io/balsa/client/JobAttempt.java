package io.balsa.client;

import io.vertx.core.json.JsonObject;

/**
 * One run of a {@link Job}, as the store remembers it. Times are milliseconds since the epoch, by
 * the clock of its instance.
 *
 * @param number its place among the attempts in its period, from 1
 * @param instance the host and the process ID
 * @param durationMillis how long it took, or has taken so far; 0 if it never reported its end
 * @param message why it failed, cut to 500 characters; otherwise empty
 */
public record JobAttempt(
    long periodStartMillis,
    long periodEndMillis,
    int number,
    String instance,
    long startedMillis,
    long durationMillis,
    String message) {
  /** Creates an instance from the JSON form that {@link #toJson} returns. */
  public JobAttempt(JsonObject json) {
    this(
        json.getLong("periodStartMillis"),
        json.getLong("periodEndMillis"),
        json.getInteger("number"),
        json.getString("instance", ""),
        json.getLong("startedMillis"),
        json.getLong("durationMillis"),
        json.getString("message", ""));
  }

  /** Returns the JSON form. */
  public JsonObject toJson() {
    return new JsonObject()
        .put("periodStartMillis", periodStartMillis)
        .put("periodEndMillis", periodEndMillis)
        .put("number", number)
        .put("instance", instance)
        .put("startedMillis", startedMillis)
        .put("durationMillis", durationMillis)
        .put("message", message);
  }
}
