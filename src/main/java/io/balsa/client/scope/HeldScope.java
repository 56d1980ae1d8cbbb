package io.balsa.client.scope;

import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.Condition;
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

/**
 * A hold that is released when the work under it has ended. Every {@link Scope} that Balsa makes is
 * one. Create it on the scheduler.
 */
public class HeldScope implements Scope, Expiring {
  private final ClientContext clientContext;
  private final ScopedCall call;
  private final BalsaLock hold;
  private final Future<Void> ended;
  private final Promise<Void> cancelled = Promise.promise();
  private volatile boolean isListening; // The work waits for its cancellation.
  private volatile boolean
      isCancellationObserved; // The work has learnt of it, and may have stopped early.

  HeldScope(ClientContext clientContext, ScopedCall call, BalsaLock hold) {
    this.clientContext = clientContext;
    this.call = call;
    this.hold = hold;
    this.ended = hold.ended();
    ended.onComplete(none -> cancelled.tryComplete());
    call.cancelled().onComplete(none -> cancelled.tryComplete());
  }

  public final ScopedCall call() {
    return call;
  }

  @Override
  public final long fencingToken() {
    return hold.fencingToken();
  }

  @Override
  public final Condition held() {
    return hold.held();
  }

  @Override
  public final Future<Void> cancelled() {
    isListening = true;
    return clientContext.toCaller(cancelled.future());
  }

  @Override
  public final boolean isCancelled() {
    if (cancelled.future().isComplete()) {
      markCancellationObserved();
    }
    return isCancellationObserved;
  }

  /** As {@link #cancelled}, for an adapter: the work does not learn of it by this. */
  public final void onCancellation(Runnable action) {
    cancelled.future().onComplete(none -> action.run());
  }

  /** The work has learnt of a cancellation, perhaps of an expiry that is not reported yet. */
  public final void markCancellationObserved() {
    isCancellationObserved = true;
  }

  @Override
  public final long remainingMillis() {
    return ((Expiring) hold).remainingMillis();
  }

  @Override
  public final BalsaException expiry() {
    return ((Expiring) hold).expiry();
  }

  /** Asks the work to stop, although the hold lasts. */
  final void cancel() {
    cancelled.tryComplete();
  }

  final boolean hasEnded() {
    return ended.isComplete();
  }

  /**
   * Calls the application on its own scheduler, and completes on the client's. Fails with a {@link
   * WorkFailure} if the work has begun.
   */
  final <T> Future<T> run(Scheduler caller, Supplier<Future<T>> work) {
    if (hasEnded() || remainingMillis() <= 0 || !call.beginWork()) {
      return Future.failedFuture(loss());
    }
    Promise<T> outcome = Promise.promise();
    call.abandoned().onComplete(none -> outcome.tryFail(WorkFailure.cancelled(null)));
    try {
      caller.later(() -> begin(work).onComplete(done -> finish(done, outcome)));
    } catch (RejectedExecutionException workerPoolIsClosed) {
      outcome.fail(WorkFailure.failed(workerPoolIsClosed));
    }
    return outcome.future();
  }

  private <T> Future<T> begin(Supplier<Future<T>> work) {
    call.enterThread();
    try {
      return Objects.requireNonNull(work.get(), "the work's future");
    } catch (Throwable thrown) {
      return Future.failedFuture(thrown);
    } finally {
      call.leaveThread();
    }
  }

  /** Judges on the work's thread: a cancellation after this moment has cut nothing short. */
  private <T> void finish(AsyncResult<T> work, Promise<T> outcome) {
    boolean wasCancelled =
        isCancellationObserved
            || (cancelled.future().isComplete() && (isListening || work.failed()));
    clientContext
        .scheduler()
        .run(
            () -> {
              if (wasCancelled) {
                outcome.tryFail(WorkFailure.cancelled(work.cause()));
              } else if (work.failed()) {
                outcome.tryFail(WorkFailure.failed(work.cause()));
              } else {
                outcome.tryComplete(work.result());
              }
            });
  }

  /** Why the hold has ended before its release, or else why the work was cancelled. */
  final BalsaException loss() {
    if (ended.cause() instanceof BalsaException known) {
      return known;
    }
    if (clientContext.isClosed()) {
      return clientContext.closedError();
    }
    if (call.cancellation() != null) {
      return call.cancellation();
    }
    return remainingMillis() <= 0 ? expiry() : ClientErrors.keyLost(hold.key());
  }

  /** Releases the hold. The client keeps trying if that fails, so the caller need not know. */
  final Future<Void> release() {
    cancelled.tryComplete();
    Future<Void> released = hold.unlock().otherwiseEmpty();
    call.endWork(); // A close revokes the lease anyway, and may find no quorum.
    return released;
  }

  /** The same, with the outcome of work that counts only if the hold lasted through it. */
  final <T> Future<T> release(AsyncResult<T> work) {
    boolean wasLost = ended.failed() || clientContext.isClosed();
    return hold.unlock()
        .transform(
            released -> {
              if (work.cause() instanceof WorkFailure failure) {
                return Future.failedFuture(
                    failure.getCause() == null
                        ? ClientErrors.cancelledWork(loss())
                        : failure.getCause());
              }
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
