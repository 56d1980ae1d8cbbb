package io.balsa.jdk;

import java.time.Instant;

/**
 * Describes a change that a cluster with {@code membership=managed} has made automatically. These
 * are the kinds of change:
 *
 * <ul>
 *   <li>{@code enroll}: an instance joined as a learner.
 *   <li>{@code heal}: an instance with damaged data rejoined as a new learner.
 *   <li>{@code copy-voted}: an instance rejoined as a new learner because its data directory was a
 *       copy. It had already voted in an election with that copy, so acknowledged writes may be
 *       lost.
 *   <li>{@code promote}: learners became additional voters.
 *   <li>{@code swap}: a learner replaced a voter.
 *   <li>{@code shrink}: the number of voters was reduced.
 *   <li>{@code dismiss}: members that were stopping gracefully were allowed to exit.
 *   <li>{@code absent}: a learner was recorded as unreachable for too long.
 *   <li>{@code forget}: such a learner was removed from the member list.
 *   <li>{@code upgrade}: all members now run a newer release. The upgrade can still be rolled back
 *       for a limited time.
 * </ul>
 *
 * @param time when the change was decided, by the clock of the member that proposed it
 * @param kind one of the names above. Later releases may add kinds
 * @param reason a human-readable account of what was done and why; the wording may change
 */
public record MembershipStep(Instant time, String kind, String reason) {}
