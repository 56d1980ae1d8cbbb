package io.balsa.jdk;

import io.balsa.bus.MachineThreads;
import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.core.ClientErrors;
import java.lang.ref.Reference;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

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
  private final Tenure tenure;
  // A transaction can take its lock again with a new hold, which a closed hold must not release.
  private final AtomicBoolean isClosed;

  Hold(Tenure tenure) {
    this(tenure, new AtomicBoolean());
  }

  private Hold(Tenure tenure, AtomicBoolean isClosed) {
    this.tenure = tenure;
    this.isClosed = isClosed;
  }

  /**
   * Returns the fencing token, which increases with each acquisition. An external resource should
   * reject a token that is lower than the highest it has seen. Readers, and the holders of a
   * semaphore's permits, have different tokens at the same time, in the order of their requests.
   */
  public long fencingToken() {
    return tenure.acquisition.lock().fencingToken();
  }

  /** Returns a condition that lets a transaction succeed only during this hold. */
  public Condition held() {
    return new Condition(tenure.acquisition.lock().held());
  }

  /**
   * Returns whether this hold is neither released nor known to be lost. Sends no request, and is
   * false as soon as the lease is overdue by this process's clock. It is also false once the store
   * is being closed, so that the holder can stop and release it.
   */
  public boolean isHeld() {
    return tenure.poll() && !isClosed();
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
    EventLoops.refuseToBlock();
    Call.join(release());
  }

  /** Asynchronous variant of {@link #close}. */
  public CompletionStage<Void> closeAsync() {
    return MachineThreads.isCurrent()
        ? CompletableFuture.failedFuture(MachineThreads.callRefused())
        : tenure.loop.threads().stage(release());
  }

  private CompletableFuture<Void> release() {
    if (!isClosed.getAndSet(true)) {
      tenure.joinTransaction();
      tenure.letGo();
    }
    Reference.reachabilityFence(this); // A hold that is being released has not leaked.
    return tenure.release();
  }

  /** The same hold for work that has reentered it. Only the outermost holder can release it. */
  Hold reentered() {
    return new Hold(tenure, isClosed) {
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
    EventLoops.refuseToBlock();
    try {
      if (tenure.requestDowngrade()) {
        Call.join(tenure.downgrade());
      }
    } catch (BalsaException e) {
      if (tenure.state().reliesOnLease() && !ClientErrors.is(e, ErrorKinds.LOCK_LOST)) {
        throw e;
      }
    }
  }

  boolean isClosed() {
    return isClosed.get();
  }

  Tenure tenure() {
    return tenure;
  }
}
