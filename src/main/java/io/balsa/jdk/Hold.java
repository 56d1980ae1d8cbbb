package io.balsa.jdk;

import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * One acquisition of a lock, a permit or a leadership. It belongs to no thread, and is not
 * reentrant.
 *
 * <p>A holder that pauses for longer than the TTL loses its hold before it can notice. So guard the
 * protected resource: with {@link #held} in a transaction, or with the {@link #fencingToken}.
 *
 * <p>Keep a reference to it. Nobody can release an unreachable hold, so the client logs where it
 * was taken.
 */
public class Hold implements AutoCloseable {
  private final long fencingToken;
  private final Condition held;
  private final Tenure tenure;

  Hold(long fencingToken, Condition held, Tenure tenure) {
    this.fencingToken = fencingToken;
    this.held = held;
    this.tenure = tenure;
  }

  /** Must be called on the loop. */
  static Hold of(Loop loop, BalsaLock lock) {
    return new Hold(
        lock.fencingToken(),
        new Condition(lock.held()),
        new Tenure(loop, lock.ended(), lock::unlock));
  }

  /**
   * A number that is larger for each later holder. An external resource should reject a token that
   * is lower than the highest it has seen. Readers, and the holders of a semaphore's permits, have
   * different tokens at the same time, in the order of their requests.
   */
  public long fencingToken() {
    return fencingToken;
  }

  /** A condition that lets a transaction succeed only during this hold. */
  public Condition held() {
    return held;
  }

  /** False after a release, or once a loss is known. Does not ask the cluster. */
  public boolean isHeld() {
    return tenure.isActive();
  }

  /** Completes with the reason when the hold is lost or may be, as {@link Lease#lost} does. */
  public CompletionStage<BalsaException> lost() {
    return tenure.lost();
  }

  /** Releases the hold to the next waiter. Succeeds if it was lost or released already. */
  @Override
  public void close() {
    tenure.release();
  }

  /** The non-blocking twin of {@link #close}. */
  public CompletionStage<Void> closeAsync() {
    return tenure.releaseAsync();
  }

  Tenure tenure() {
    return tenure;
  }

  Optional<BalsaException> loss() {
    return tenure.loss();
  }
}
