package io.balsa.jdk;

import io.balsa.transaction.SpringTransaction;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Waits for another holder, and lets the common fork-join pool start a spare thread if that takes
 * long. The holder's own tasks may be queued in that pool, which has one thread on two processors.
 * A pool that the application has created keeps the size that the application has chosen.
 *
 * <p>A spare thread often runs yet another waiter. So a short wait asks for none, or a parallel
 * stream would get a thread for each element. Nor does a wait inside a transaction, or the waiters
 * would take all database connections from the holder. Such a wait has a limit.
 */
record PoolBlocker(CountDownLatch done) implements ForkJoinPool.ManagedBlocker {
  private static final long SHORT_WAIT_SECONDS = 1;

  static void await(CountDownLatch done) throws InterruptedException {
    if (done.await(SHORT_WAIT_SECONDS, TimeUnit.SECONDS)) {
      return;
    }
    if (ForkJoinPool.commonPool().equals(ForkJoinTask.getPool()) && !SpringTransaction.isOpen()) {
      try {
        ForkJoinPool.managedBlock(new PoolBlocker(done));
        return;
      } catch (RejectedExecutionException poolIsAtItsLimit) {
        // The call has been sent, so it waits without a spare thread.
      }
    }
    done.await();
  }

  @Override
  public boolean block() throws InterruptedException {
    done.await();
    return true;
  }

  @Override
  public boolean isReleasable() {
    return done.getCount() == 0;
  }
}
