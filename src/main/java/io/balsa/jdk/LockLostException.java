package io.balsa.jdk;

import io.balsa.client.BalsaException;

/**
 * Thrown when a thread reenters or unlocks a lock that it has lost. Another holder may have run
 * concurrently. The cause is the reason for the loss. A scoped call also throws it if its work has
 * returned after the hold told it that the store is being closed.
 */
public final class LockLostException extends IllegalMonitorStateException {
  private static final long serialVersionUID = 1L;

  LockLostException(String lock, long fencingToken, BalsaException cause) {
    super(
        "lock '"
            + lock
            + "' with fencing token "
            + fencingToken
            + " was lost: "
            + cause.getMessage());
    initCause(cause);
  }
}
