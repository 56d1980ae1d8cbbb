package io.balsa.verticle;

/**
 * Counts the threads that are using a member's on-disk store, so that the store can be closed
 * safely.
 *
 * <p>Closing the store unlocks the data directory, so nothing may write afterwards. Normally the
 * verticles that use the store are undeployed first, but that is not always possible. Each thread
 * therefore enters this gate before it uses the store. Shutting the gate refuses new threads, and
 * waits for the current ones to leave. This class is thread-safe.
 */
final class StoreGate {
  private int users;
  private boolean isShut;
  private boolean isClaimed;

  /** Registers a user, who must call {@link #leave} later, or returns false if the gate is shut. */
  synchronized boolean enter() {
    if (!isShut) {
      users++;
    }
    return !isShut;
  }

  synchronized void leave() {
    users--;
    if (isShut) {
      notifyAll();
    }
  }

  /**
   * Returns true only to the first caller, which must close the store. A second close would release
   * the lock of the next store in the same directory.
   */
  synchronized boolean claimClose() {
    boolean isFirst = !isClaimed;
    isClaimed = true;
    return isFirst;
  }

  synchronized boolean isClaimed() {
    return isClaimed;
  }

  /** Refuses new users, and waits until the current users have left. */
  synchronized void shut() throws InterruptedException {
    isShut = true;
    while (users > 0) {
      wait();
    }
  }
}
