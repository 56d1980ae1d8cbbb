package io.balsa.jdk;

import io.balsa.client.BalsaException;

/**
 * The current thread lost its lock while it believed to hold it, so another holder may have run at
 * the same time. The cause tells why.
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
