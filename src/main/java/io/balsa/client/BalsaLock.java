package io.balsa.client;

import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;

/**
 * A lock that is held.
 *
 * <p>It can be lost: a holder that is paused for longer than its lease lives does not know that
 * another holds the lock now. What the lock protects must therefore check: a store of another kind
 * by refusing a {@link #fencingToken} lower than one it has seen; this one by {@link #held} as a
 * condition of each transaction.
 *
 * <p>The locks and leaderships of a client that have the same time to live share a lease, and are
 * lost together if it expires or is revoked.
 */
@VertxGen
public interface BalsaLock {
  /** The key that stands for this holder. Its value is {@link LockOptions#setHolder}. */
  String key();

  /** The revision at which the lock was asked for: larger for each later holder. */
  long fencingToken();

  /** Holds as long as the lock is held: a condition for transactions under the lock. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Condition held();

  /**
   * Succeeds after {@link #unlock}. Fails within a second if the lock's key or lease is gone or the
   * cluster was restored, and at the latest when {@code unlock} finds that. If the cluster cannot
   * be reached, fails a tenth of the time to live before anybody else can get the lock.
   */
  Future<Void> ended();

  /** Lets the next one have it. Of a lock that was lost it succeeds too. */
  Future<Void> unlock();
}
