package io.balsa.client.scope;

import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.Condition;
import io.balsa.client.Leadership;
import io.balsa.client.Scope;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Expiring;
import io.balsa.client.core.Scheduler;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/** A hold that is released when the work under it has ended. Create it on the scheduler. */
final class HeldScope implements Scope, Expiring {
  private final ClientContext clientContext;
  private final long fencingToken;
  private final Condition held;
  private final Expiring hold;
  private final Future<Void> ended;
  private final Supplier<Future<Void>> release;
  private final Promise<Void> cancelled = Promise.promise();

  private HeldScope(
      ClientContext clientContext,
      long fencingToken,
      Condition held,
      Expiring hold,
      Future<Void> ended,
      Supplier<Future<Void>> release) {
    this.clientContext = clientContext;
    this.fencingToken = fencingToken;
    this.held = held;
    this.hold = hold;
    this.ended = ended;
    this.release = release;
    cancelAt(ended);
  }

  static HeldScope of(ClientContext clientContext, BalsaLock lock) {
    return new HeldScope(
        clientContext,
        lock.fencingToken(),
        lock.held(),
        (Expiring) lock,
        lock.ended(),
        lock::unlock);
  }

  static HeldScope of(ClientContext clientContext, Leadership won) {
    return new HeldScope(
        clientContext, won.fencingToken(), won.held(), (Expiring) won, won.ended(), won::resign);
  }

  HeldScope cancelAt(Future<?> stop) {
    stop.onComplete(none -> cancelled.tryComplete());
    return this;
  }

  @Override
  public long fencingToken() {
    return fencingToken;
  }

  @Override
  public Condition held() {
    return held;
  }

  @Override
  public Future<Void> cancelled() {
    return ClientContext.toCaller(cancelled.future());
  }

  @Override
  public boolean isCancelled() {
    return cancelled.future().isComplete();
  }

  @Override
  public long remainingMillis() {
    return hold.remainingMillis();
  }

  @Override
  public BalsaException expiry() {
    return hold.expiry();
  }

  boolean hasEnded() {
    return ended.isComplete();
  }

  /** Calls the application on its own scheduler, and completes on the client's. */
  <T> Future<T> call(Scheduler caller, Supplier<Future<T>> work) {
    if (isCancelled()) {
      return Future.failedFuture(loss());
    }
    Promise<T> outcome = Promise.promise();
    try {
      caller.later(
          () ->
              Future.succeededFuture()
                  .compose(none -> Objects.requireNonNull(work.get(), "the work's future"))
                  .onComplete(done -> clientContext.scheduler().run(() -> outcome.handle(done))));
    } catch (RejectedExecutionException workerPoolIsClosed) {
      outcome.fail(workerPoolIsClosed);
    }
    return outcome.future();
  }

  /** Why the hold has ended before its release. */
  BalsaException loss() {
    if (ended.cause() instanceof BalsaException known) {
      return known;
    }
    return clientContext.isClosed()
        ? clientContext.closedError()
        : ClientErrors.keyLost(held.key().toString());
  }

  /** Releases the hold. The client keeps trying if that fails, so the caller need not know. */
  Future<Void> release() {
    cancelled.tryComplete();
    return release.get().otherwiseEmpty();
  }

  /** The same, with the outcome of work that counts only if the hold lasted through it. */
  <T> Future<T> release(AsyncResult<T> work) {
    boolean wasLost = ended.failed() || clientContext.isClosed();
    return release
        .get()
        .transform(
            released -> {
              if (work.failed()) {
                return Future.failedFuture(work.cause());
              }
              // A release that fails also fails the end, but finds no loss.
              return wasLost || (released.succeeded() && ended.failed())
                  ? Future.failedFuture(ClientErrors.lostDuringWork(loss()))
                  : Future.succeededFuture(work.result());
            });
  }
}
