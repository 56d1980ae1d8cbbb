package io.balsa.engine.membership.join;

import io.balsa.engine.membership.probe.Candidate;
import io.balsa.storage.Identity;
import java.util.Optional;

/**
 * Describes why an instance with {@code membership=managed} must join a cluster as a new member,
 * instead of restarting from its data. Its data directory may be empty or damaged. Or its cluster
 * may have been replaced, for example by one that was restored from a backup.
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

  /**
   * The stored member's cluster was recovered or restored under a new cluster ID.
   *
   * @param url the address at which the successor has responded, which need not be a seed
   */
  record Replaced(long successor, String url) implements JoinReason {}
}
