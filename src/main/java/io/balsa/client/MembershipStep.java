package io.balsa.client;

import io.vertx.core.json.JsonObject;
import java.time.Instant;

/**
 * A step that a managed cluster has taken by itself.
 *
 * @param time when it was decided, by the clock of the member that proposed it
 * @param kind {@code enroll}, {@code heal}, {@code promote}, {@code swap}, {@code shrink}, {@code
 *     dismiss}, {@code absent}, {@code forget} or {@code upgrade}. Later releases may add kinds
 * @param reason what was done and why, for people; the wording may change
 */
public record MembershipStep(Instant time, String kind, String reason) {
  static MembershipStep of(JsonObject json) {
    return new MembershipStep(
        Instant.ofEpochMilli(json.getLong("clockMillis")),
        json.getString("kind"),
        json.getString("reason"));
  }
}
