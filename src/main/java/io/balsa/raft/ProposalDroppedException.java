package io.balsa.raft;

/**
 * Thrown when a proposal is refused. It is in no log, so it is safe to retry, here or on another
 * member. Has no stack trace.
 */
public final class ProposalDroppedException extends Exception {
  private static final long serialVersionUID = 1L;

  private final Reason reason;

  /** Why a proposal was refused. */
  public enum Reason {
    /** No leader is known. */
    NO_LEADER,
    /** This leader is transferring leadership. */
    TRANSFERRING,
    /** This leader has been removed from the configuration. */
    NOT_A_MEMBER,
    /** The proposal would exceed {@link RaftConfig#maxUncommittedBytes()}. */
    UNCOMMITTED_LIMIT,
    /** This member is a follower, and {@link RaftConfig#disableProposalForwarding()} is set. */
    FORWARDING_DISABLED
  }

  ProposalDroppedException(Reason reason) {
    // Without a stack trace: under overload this is thrown for every batch.
    super("raft proposal dropped", null, false, false);
    this.reason = reason;
  }

  /** Returns why the proposal was refused. */
  public Reason reason() {
    return reason;
  }
}
