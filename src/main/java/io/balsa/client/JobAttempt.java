package io.balsa.client;

import io.vertx.core.json.JsonObject;

/**
 * Describes one running or finished attempt of a {@link Job}, as recorded in the store. Times are
 * milliseconds since the epoch, from the clock of the instance that made the attempt.
 *
 * @param number the number of the attempt within its period, starting at 1
 * @param instance the host and the ID of the process that made the attempt
 * @param durationMillis how long the attempt took, or has taken so far; 0 if it never reported its
 *     end
 * @param message why the attempt failed, cut to 500 characters; empty if it has not failed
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
