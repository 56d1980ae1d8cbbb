package io.balsa.verticle;

/**
 * Counts the threads that use a store, so that it can be closed without their verticles. Nothing
 * may write once the data directory is given back. Any thread.
 */
final class StoreGate {
  private int users;
  private boolean isShut;
  private boolean isClaimed;

  /** False if the store must not be used any more. Otherwise {@link #leave} must follow. */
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

  /** True for one caller, who must close the store: a second close would unlock its successor. */
  synchronized boolean claimClose() {
    boolean isFirst = !isClaimed;
    isClaimed = true;
    return isFirst;
  }

  synchronized boolean isClaimed() {
    return isClaimed;
  }

  /** Admits nobody, and waits until all have left. */
  synchronized void shut() throws InterruptedException {
    isShut = true;
    while (users > 0) {
      wait();
    }
  }
}
