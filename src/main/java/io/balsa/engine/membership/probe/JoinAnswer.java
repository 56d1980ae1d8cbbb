package io.balsa.engine.membership.probe;

/**
 * The answer to a {@link JoinRequest}.
 *
 * @param from the member id of the process that answers
 * @param reason a text for operators; empty for a grant
 */
public record JoinAnswer(long from, Verdict verdict, String reason) implements PeerAnswer {
  /** What the requesting process may do. */
  public enum Verdict {
    /** Ask again: this process does not know the member yet. */
    LATER,
    /** Join, as far as this process decides. */
    GRANTED,
    /** Never join. */
    REFUSED,
    /** Never join under this id, because the member was removed; join under a new one. */
    REMOVED
  }
}
