package io.balsa.jdk;

import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.ErrorKinds;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.scope.BareLock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One acquisition of a lock, a permit or a leadership. It belongs to no thread, and is not
 * reentrant.
 *
 * <p>A holder that pauses for longer than the TTL loses its hold before it can notice. So guard the
 * protected resource: with {@link #held} in a transaction, or with the {@link #fencingToken}.
 *
 * <p>Keep a reference to it. If a hold becomes unreachable, the client logs where it was acquired.
 * It keeps the hold until the client is closed, because the guarded code may still be running.
 * {@link FencedLock#run} and its relatives release a hold whatever happens.
 */
public class Hold implements AutoCloseable {
  private final long fencingToken;
  private final Condition held;
  private final Tenure tenure;
  private final Call<Void> downgrade; // Null for a leadership.

  Hold(long fencingToken, Condition held, Tenure tenure, Call<Void> downgrade) {
    this.downgrade = downgrade;
    this.fencingToken = fencingToken;
    this.held = held;
    this.tenure = tenure;
  }

  /** Creates another handle of the same acquisition. */
  Hold(Hold other) {
    this(other.fencingToken, other.held, other.tenure, other.downgrade);
  }

  /** Must be called on the loop. */
  static Hold of(Loop loop, BalsaLock lock) {
    return new Hold(
        lock.fencingToken(),
        new Condition(lock.held()),
        new Tenure(loop, (BareLock) lock),
        loop.write(0, lock::downgrade));
  }

  /**
   * Returns the fencing token, which increases with each acquisition. An external resource should
   * reject a token that is lower than the highest it has seen. Readers, and the holders of a
   * semaphore's permits, have different tokens at the same time, in the order of their requests.
   */
  public long fencingToken() {
    return fencingToken;
  }

  /** Returns a condition that lets a transaction succeed only during this hold. */
  public Condition held() {
    return held;
  }

  /**
   * Returns whether this hold is neither released nor known to be lost. Sends no request, and is
   * false as soon as the lease is overdue by this process's clock. It is also false once the store
   * is being closed, so that the holder can stop and release it.
   */
  public boolean isHeld() {
    return tenure.isHeld();
  }

  /**
   * Returns a stage that completes with the cause when the hold is lost or may have been, like
   * {@link Lease#lost}. It does not complete if the hold is released in time. It also completes
   * when the store is being closed.
   */
  public CompletionStage<BalsaException> lost() {
    return tenure.lost();
  }

  /**
   * Releases the hold to the next waiter. Succeeds if it was lost or released already. It does
   * nothing for work that has reentered a lock. Inside a Spring transaction, an exclusive lock is
   * released when the transaction has ended.
   */
  @Override
  public void close() {
    tenure.release();
  }

  /** Asynchronous variant of {@link #close}. */
  public CompletionStage<Void> closeAsync() {
    return tenure.releaseAsync();
  }

  /** The same hold for work that has reentered it. Only the outermost holder can release it. */
  Hold reentered() {
    return new Hold(this) {
      @Override
      public void close() {}

      @Override
      public CompletionStage<Void> closeAsync() {
        return CompletableFuture.completedFuture(null);
      }
    };
  }

  /** Lets readers hold beside this writer. A loss is left for its release to report. */
  void downgrade() {
    try {
      downgrade.getUninterruptibly();
    } catch (BalsaException e) {
      if (tenure.isActive() && !ClientErrors.is(e, ErrorKinds.LOCK_LOST)) {
        throw e;
      }
    }
  }

  /** Lets the current thread's Spring transaction keep an exclusive lock until its end. */
  void joinTransaction() {}

  void checkNotLost(String name) {
    Optional<BalsaException> loss = loss();
    if (loss.isPresent()) {
      throw new LockLostException(name, fencingToken, loss.get());
    }
  }

  Tenure tenure() {
    return tenure;
  }

  Optional<BalsaException> loss() {
    return tenure.loss();
  }
}
