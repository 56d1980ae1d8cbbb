package io.balsa.client;

import io.vertx.core.json.JsonObject;
import java.time.Instant;

/**
 * Describes a change that a cluster with {@code membership=managed} has made automatically, such as
 * promoting a learner to a voter.
 *
 * @param time when the change was decided, by the clock of the member that proposed it
 * @param kind {@code enroll}, {@code heal}, {@code promote}, {@code swap}, {@code shrink}, {@code
 *     dismiss}, {@code absent}, {@code forget} or {@code upgrade}. Later releases may add kinds
 * @param reason a human-readable account of what was done and why; the wording may change
 */
public record MembershipStep(Instant time, String kind, String reason) {
  static MembershipStep of(JsonObject json) {
    return new MembershipStep(
        Instant.ofEpochMilli(json.getLong("clockMillis")),
        json.getString("kind"),
        json.getString("reason"));
  }
}
