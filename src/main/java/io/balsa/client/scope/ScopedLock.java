package io.balsa.client.scope;

import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.vertx.core.Future;

/**
 * The lock that {@code withLock} passes to the application's work. It tells the work's {@link
 * HeldScope} when the work has noticed a cancellation. This class is thread-safe.
 */
final class ScopedLock extends CancellableLock {
  private final HeldScope scope;
  private volatile boolean isListening;
  private volatile boolean isCancelled;

  /** Wraps an acquired lock. Must be called on the client's scheduler. */
  ScopedLock(ClientContext clientContext, HeldScope scope, BalsaLock lock) {
    super(clientContext, lock);
    this.scope = scope;
    scope.call().cancelled().onSuccess(this::cancelWork);
  }

  private void cancelWork(BalsaException why) {
    if (!hasEnded()) {
      isCancelled = true;
      markObservedIfListening();
      cancel(ClientErrors.cancelledWork(why));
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
    return super.ended();
  }

  @Override
  public boolean isCancelled() {
    boolean mustStop = super.isCancelled();
    if (mustStop && hasFailed()) {
      scope.markCancellationObserved();
    }
    return mustStop;
  }
}
