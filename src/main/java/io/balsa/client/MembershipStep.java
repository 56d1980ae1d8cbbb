package io.balsa.client;

import io.vertx.core.json.JsonObject;
import java.time.Instant;

/**
 * Describes a change that a cluster has made to its own membership. With {@code
 * membership=managed}, a cluster makes these kinds of changes automatically:
 *
 * <ul>
 *   <li>{@code enroll}: a process joined as a learner.
 *   <li>{@code heal}: a process whose data was corrupt or copied rejoined as a learner.
 *   <li>{@code copy-voted}: a process rejoined as a learner because its data directory was a copy.
 *       It had already voted in an election with that copy, so acknowledged writes may be lost.
 *   <li>{@code promote}: learners became additional voters.
 *   <li>{@code swap}: a learner replaced a voter.
 *   <li>{@code shrink}: the number of voters fell, because voters were stopping or had stopped.
 *   <li>{@code dismiss}: the leader allowed members that were shutting down to exit.
 *   <li>{@code absent}: the leader recorded that a learner had been unreachable for too long.
 *   <li>{@code forget}: the leader removed such an unreachable learner.
 *   <li>{@code upgrade}: all members now run a newer release. The upgrade can still be rolled back
 *       for a limited time.
 * </ul>
 *
 * @param time when the change was decided, by the clock of the member that proposed it
 * @param kind one of the names above. Later releases may add kinds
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
