package io.balsa.client;

import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;

/**
 * A held distributed lock.
 *
 * <p>A lock can be lost: a holder that pauses for longer than its TTL does not know that another
 * client now holds the lock. The protected resource must therefore check. In Balsa, add {@link
 * #held} as a condition to each transaction. An external store should reject a {@link
 * #fencingToken} that is lower than one it has seen.
 *
 * <p>Work under the lock should check {@link #isCancelled} between its steps, and let the current
 * step finish before the lock is released; see {@link Scope}.
 *
 * <p>A client's locks and leaderships with the same TTL share a lease, up to 128 at a time, so they
 * are lost together if it expires or is revoked. To detect a loss, the client watches the key of a
 * lock that it has held for half a second. Without a watch, or with more than 16 locks on a lease,
 * it reads the lease twice a second.
 *
 * <p>{@code balsa lock list} shows holders and waiters, and {@code balsa lock break NAME} takes a
 * lock from its oldest holder.
 */
@VertxGen
public interface BalsaLock {
  /** Returns this holder's key, whose value is set by {@code LockOptions.setHolder}. */
  String key();

  /**
   * Returns the fencing token: the create revision of the key, which is larger for each later
   * holder.
   */
  long fencingToken();

  /** Returns a transaction condition that is true as long as this lock is held. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Condition held();

  /**
   * Returns a future that succeeds after {@link #unlock}, and fails with a {@link BalsaException}
   * when the lock is lost.
   *
   * <p>The kind is {@code lock-lost} if the key was deleted or the cluster was restored, and {@code
   * lease-not-found} if the lease was revoked. Both are reported within a second if a member
   * responds, and at the latest when {@code unlock} detects them.
   *
   * <p>The kind is {@code lease-lost} if the cluster is unreachable. This is reported a tenth of
   * the TTL (1 s by default) before another client can acquire the lock. A paused process gets
   * {@code lease-lost} only when it resumes, which may be too late: use {@link #held} or {@link
   * #fencingToken}.
   *
   * <p>The kind is {@code client-closed} if the client is being closed. The lock is still held
   * then: stop the work, and {@link #unlock}.
   */
  Future<Void> ended();

  /**
   * Returns whether work under this lock should stop, because the lock is lost or released, or a
   * shutdown has cancelled the work. Sends no request, and is true as soon as the lease is overdue
   * by this process's clock.
   *
   * <p>Once this method has returned true after a loss or cancellation, the work of {@code
   * withLock} does not count as completed. Unlike a call of {@link #ended}, a call that returns
   * false has no effect on the outcome.
   */
  default boolean isCancelled() {
    return ended().isComplete();
  }

  /**
   * Turns a write lock into a read lock, without letting another writer in between. Readers that
   * are not behind a waiting writer may then hold too. The key, the token and {@link #held} stay
   * the same, so wait for the outcomes of guarded writes first.
   *
   * <p>It does nothing for a read lock. It is refused as {@code lock-lost} if the lock is not held
   * any more, and as {@code invalid} for a permit.
   *
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  default Future<Void> downgrade() {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not implement downgrade()");
  }

  /**
   * Releases the lock. This method is idempotent. It also succeeds if the lock was lost, but {@link
   * #ended} has failed by then. If the future fails, the client keeps trying to delete the lock's
   * key while the lease lives.
   */
  Future<Void> unlock();
}
