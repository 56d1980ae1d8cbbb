package io.balsa.client.scope;

import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.Condition;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Expiring;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * Wraps the lock that {@code withLock} passes to the application's work, so that a cancellation
 * looks like the loss of the lock.
 *
 * <p>Work learns that it has lost its lock when the future from {@link #ended} fails. This wrapper
 * also fails that future when the {@code withLock} call is cancelled, for example at a shutdown.
 * This class is thread-safe.
 */
final class ScopedLock implements BalsaLock, Expiring {
  private final ClientContext clientContext;
  private final HeldScope scope;
  private final BalsaLock lock;
  private final Promise<Void> ended = Promise.promise();
  private volatile boolean isListening;
  private volatile boolean isCancelled;

  /** Wraps an acquired lock. Must be called on the client's scheduler. */
  ScopedLock(ClientContext clientContext, HeldScope scope, BalsaLock lock) {
    this.clientContext = clientContext;
    this.scope = scope;
    this.lock = lock;
    lock.ended().onComplete(ended::tryComplete, ended::tryFail);
    scope.call().cancelled().onSuccess(this::cancel);
  }

  private void cancel(BalsaException why) {
    if (!ended.future().isComplete()) {
      isCancelled = true;
      markObservedIfListening();
      ended.tryFail(ClientErrors.cancelledWork(why));
    }
  }

  private void markObservedIfListening() {
    if (isListening && isCancelled) {
      scope.markCancellationObserved();
    }
  }

  @Override
  public Future<Void> ended() {
    isListening = true;
    markObservedIfListening();
    return clientContext.toCaller(ended.future());
  }

  @Override
  public boolean isCancelled() {
    boolean hasEnded = ended.future().isComplete();
    if (hasEnded && ended.future().failed()) {
      scope.markCancellationObserved();
    }
    return hasEnded;
  }

  @Override
  public String key() {
    return lock.key();
  }

  @Override
  public long fencingToken() {
    return lock.fencingToken();
  }

  @Override
  public Condition held() {
    return lock.held();
  }

  @Override
  public Future<Void> downgrade() {
    return lock.downgrade();
  }

  @Override
  public Future<Void> unlock() {
    return lock.unlock();
  }

  @Override
  public long remainingMillis() {
    return scope.remainingMillis();
  }

  @Override
  public BalsaException expiry() {
    return scope.expiry();
  }
}
