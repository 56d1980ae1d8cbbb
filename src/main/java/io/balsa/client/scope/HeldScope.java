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
import java.util.concurrent.CancellationException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the application's work under an acquired lock or leadership, and cancels the work if the
 * lock is lost or the client shuts down. The lock is released only after the work has ended.
 *
 * <p>The scope also tracks whether the work noticed a cancellation. Such work may have stopped
 * early, so it does not count as successful even if it returns normally.
 *
 * <p>Every {@link Scope} that Balsa passes to the application is an instance of this class. It must
 * be created on the client's scheduler.
 */
public class HeldScope implements Scope, Expiring {
  private static final Logger LOG = LoggerFactory.getLogger(HeldScope.class);
  private static final int CAUSES_MAX = 16; // Causes can form a cycle.

  private final ClientContext clientContext;
  private final ScopedCall call;
  private final BalsaLock hold;
  private final Future<Void> ended;
  private final Promise<Void> cancelled = Promise.promise();
  private volatile boolean isListening; // Whether the work listens for its cancellation.
  // Whether the work has noticed its cancellation, and so may have stopped early.
  private volatile boolean isCancellationObserved;
  private volatile boolean wasCancelledByTimeout;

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
    // After a pause of the process, the lease's timer may not have fired yet.
    if (cancelled.future().isComplete() || remainingMillis() <= 0) {
      markCancellationObserved();
    }
    return isCancellationObserved;
  }

  /**
   * Runs an adapter's action on cancellation. Unlike {@link #cancelled}, this does not count as the
   * work noticing the cancellation.
   */
  public final void onCancellation(Runnable action) {
    cancelled.future().onComplete(none -> action.run());
  }

  /**
   * Records that the work has noticed a cancellation. The cause may be a lease expiry that the
   * scheduler has not reported yet.
   */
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

  /** Signals the work to stop because its time is up, although the lock is still held. */
  final void cancelAtTimeout() {
    wasCancelledByTimeout = !cancelled.future().isComplete();
    cancelled.tryComplete();
  }

  /** Returns whether a timeout cancelled the work before any shutdown or loss of the lock did. */
  public final boolean wasCancelledByTimeout() {
    return wasCancelledByTimeout;
  }

  final boolean hasEnded() {
    return ended.isComplete();
  }

  /**
   * Runs the work on the caller's scheduler, and completes on the client's scheduler. Once the work
   * has begun, any failure is a {@link WorkFailure}.
   */
  final <T> Future<T> run(Scheduler caller, Supplier<Future<T>> work) {
    if (hasEnded() || remainingMillis() <= 0 || !call.beginWork()) {
      return Future.failedFuture(loss());
    }
    Promise<T> outcome = Promise.promise();
    call.abandoned().onComplete(none -> outcome.tryFail(WorkFailure.cancelled(null)));
    try {
      caller.later(
          () -> {
            if (call.isWithdrawn()) { // The caller gave up while this task was queued.
              clientContext.scheduler().run(() -> outcome.tryFail(ClientErrors.withdrawn()));
            } else {
              begin(work).onComplete(done -> finish(done, caller, outcome));
            }
          });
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

  /**
   * Decides the outcome while still on the work's thread, because a cancellation that arrives later
   * cannot have cut the work short.
   */
  private <T> void finish(AsyncResult<T> work, Scheduler caller, Promise<T> outcome) {
    boolean wasCancelled =
        isCancellationObserved
            || (cancelled.future().isComplete() && (isListening || work.failed()));
    Runnable report =
        () -> {
          if (wasCancelled) {
            outcome.tryFail(WorkFailure.cancelled(work.cause()));
          } else if (work.failed()) {
            outcome.tryFail(WorkFailure.failed(work.cause()));
          } else {
            outcome.tryComplete(work.result());
          }
        };
    if (wasCancelled || (work.failed() && isCutShort(work.cause()))) {
      Future<?> stepsEnded = caller.blockingStepsEnded();
      clientContext.scheduler().run(() -> awaitSteps(stepsEnded, report));
    } else {
      clientContext.scheduler().run(report);
    }
  }

  /**
   * Returns whether a timeout or a cancellation has caused the failure. Libraries such as circuit
   * breakers have timeout classes of their own, which share only the name.
   */
  private static boolean isCutShort(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(CAUSES_MAX)
        .anyMatch(
            cause ->
                cause instanceof CancellationException
                    || cause.getClass().getName().endsWith("TimeoutException"));
  }

  /** A timeout or {@code takeUntil} ends the work's future, but not its running blocking step. */
  private void awaitSteps(Future<?> stepsEnded, Runnable report) {
    if (stepsEnded.isComplete()) {
      report.run();
      return;
    }
    Shutdown.completesWithin(clientContext.scheduler(), Shutdown.WORK_MILLIS, stepsEnded)
        .onSuccess(
            hasEnded -> {
              if (!hasEnded) {
                LOG.warn(
                    "an executeBlocking step still runs {} ms after the work was cut short;"
                        + " releasing the lock {}",
                    Shutdown.WORK_MILLIS,
                    call.name());
              }
              report.run();
            });
  }

  /** Returns why the lock was lost before its release, or otherwise why the work was cancelled. */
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

  /** Releases the lock. A failure is not reported, because the client keeps retrying. */
  final Future<Void> release() {
    cancelled.tryComplete();
    Future<Void> released = hold.unlock().otherwiseEmpty();
    // A closing client need not wait for the release: it revokes the lease anyway, and there may be
    // no quorum.
    call.endWork();
    return released;
  }

  /**
   * Releases the lock, and returns the work's outcome. A success counts only if the lock was held
   * throughout the work.
   */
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
              // A failed release also fails "ended", but does not show that the lock was lost.
              return wasLost || (released.succeeded() && ended.failed())
                  ? Future.failedFuture(ClientErrors.lostDuringWork(loss()))
                  : Future.succeededFuture(work.result());
            });
  }
}
