package io.balsa.engine.membership.join;

import io.balsa.engine.membership.probe.Candidate;
import io.balsa.storage.Identity;
import java.util.Optional;

/** The state of a managed data directory that needs a new member. */
public sealed interface JoinReason {
  /**
   * It has never had one.
   *
   * @param kept by an earlier start that has agreed to a founding
   */
  record Empty(Optional<Candidate> kept) implements JoinReason {}

  /**
   * Its member must not take part again.
   *
   * @param former empty if the identity cannot be read
   * @param hasVoted whether it has taken part in an election as a copy
   */
  record Damaged(Optional<Identity> former, boolean hasVoted) implements JoinReason {}

  /** Its member's cluster was recovered or restored as another one. */
  record Replaced(long successor) implements JoinReason {}
}
