package io.balsa.engine.membership.join;

import io.balsa.engine.membership.probe.Candidate;
import io.balsa.storage.Identity;
import java.util.Optional;

/**
 * Describes why a managed instance must join as a new member: its data directory is empty, its data
 * is damaged, or another cluster has replaced its cluster.
 */
public sealed interface JoinReason {
  /**
   * The directory has never held a member.
   *
   * @param kept the candidate that an earlier start stored when it agreed to a bootstrap plan
   */
  record Empty(Optional<Candidate> kept) implements JoinReason {}

  /**
   * The directory's data must not be used again.
   *
   * @param former the previous identity; empty if it cannot be read
   * @param hasVoted whether the directory has taken part in an election as a copy
   */
  record Damaged(Optional<Identity> former, boolean hasVoted) implements JoinReason {}

  /** The stored member's cluster was recovered or restored under a new cluster ID. */
  record Replaced(long successor) implements JoinReason {}
}
