package io.balsa.raft;

/**
 * Thrown when {@link RawNode#step} refuses a message. The node is unchanged. Has no stack trace.
 */
public final class StepException extends Exception {
  private static final long serialVersionUID = 1L;

  private final Reason reason;

  /** Why a message was refused. */
  public enum Reason {
    /** A storage message whose sender is not a local storage thread. */
    LOCAL_MESSAGE("raft: cannot step raft local message"),
    /** A response from a member that is not in the configuration. */
    PEER_NOT_FOUND("raft: cannot step as peer not found");

    private final String text;

    Reason(String text) {
      this.text = text;
    }
  }

  StepException(Reason reason) {
    // Without a stack trace: a removed member goes on answering for a while.
    super(reason.text, null, false, false);
    this.reason = reason;
  }

  /** Returns why the message was refused. */
  public Reason reason() {
    return reason;
  }
}
