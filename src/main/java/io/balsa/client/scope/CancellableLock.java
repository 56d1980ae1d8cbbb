package io.balsa.client.scope;

import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.Condition;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.Expiring;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * Wraps the lock that the application gets, so that a shutdown can ask the holder to stop. To the
 * holder, that looks like the loss of the lock: the future from {@link #ended} fails, and {@link
 * #isCancelled} returns true. The lock itself stays held. This class is thread-safe.
 */
abstract class CancellableLock implements BalsaLock, Expiring {
  final ClientContext clientContext;
  final BalsaLock lock;
  private final Promise<Void> ended = Promise.promise();

  /** Wraps an acquired lock. Must be called on the client's scheduler. */
  CancellableLock(ClientContext clientContext, BalsaLock lock) {
    this.clientContext = clientContext;
    this.lock = lock;
    lock.ended().onComplete(ended::tryComplete, ended::tryFail);
  }

  /** Asks the holder to stop, unless the lock has ended. */
  final void cancel(BalsaException why) {
    ended.tryFail(why);
  }

  final boolean hasEnded() {
    return ended.future().isComplete();
  }

  /** Returns whether the lock was lost or cancelled, or is overdue after a pause. */
  final boolean hasFailed() {
    return hasEnded() ? ended.future().failed() : remainingMillis() <= 0;
  }

  @Override
  public Future<Void> ended() {
    return clientContext.toCaller(ended.future());
  }

  @Override
  public boolean isCancelled() {
    return hasFailed() || hasEnded();
  }

  @Override
  public final String key() {
    return lock.key();
  }

  @Override
  public final long fencingToken() {
    return lock.fencingToken();
  }

  @Override
  public final Condition held() {
    return lock.held();
  }

  @Override
  public final Future<Void> downgrade() {
    return lock.downgrade();
  }

  @Override
  public Future<Void> unlock() {
    return lock.unlock();
  }

  @Override
  public final long remainingMillis() {
    return ((Expiring) lock).remainingMillis();
  }

  @Override
  public final BalsaException expiry() {
    return ((Expiring) lock).expiry();
  }
}
