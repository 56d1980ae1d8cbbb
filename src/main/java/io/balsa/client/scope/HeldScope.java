package io.balsa.client.scope;

import io.balsa.client.BalsaException;
import io.balsa.client.Condition;
import io.balsa.client.Scope;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Expiring;
import io.balsa.client.core.Scheduler;
import io.balsa.client.lock.HeldLock;
import io.balsa.client.scope.HoldState.Verdict;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the application's work under a granted lock or leadership, and maps the {@link
 * HoldState.Verdict} to a future. It is also the {@link Scope} that the work gets. It must be
 * created on the client's scheduler.
 */
public class HeldScope implements Scope, Expiring {
  private static final Logger LOG = LoggerFactory.getLogger(HeldScope.class);
  private static final int CAUSES_MAX = 16; // Causes can form a cycle.

  private final ClientContext clientContext;
  private final Acquisition acquisition;
  private final Promise<Void> cancelled = Promise.promise();
  private volatile Verdict verdict; // Null until the work has ended.

  HeldScope(ClientContext clientContext, Acquisition acquisition, HeldLock lock) {
    this.clientContext = clientContext;
    this.acquisition = acquisition;
    acquisition.grant(lock);
    acquisition.alarm().onComplete((none, _) -> acquisition.onScheduler(cancelled::tryComplete));
  }

  public final Acquisition acquisition() {
    return acquisition;
  }

  @Override
  public final long fencingToken() {
    return acquisition.lock().fencingToken();
  }

  @Override
  public final Condition held() {
    return acquisition.lock().held();
  }

  @Override
  public final Future<Void> cancelled() {
    acquisition.listen();
    return clientContext.toCaller(cancelled.future());
  }

  @Override
  public final boolean isCancelled() {
    return !acquisition.poll();
  }

  /**
   * Runs an adapter's action on the scheduler when {@link #cancelled} completes. This does not
   * count as the work noticing the cancellation.
   */
  public final void onCancellation(Runnable action) {
    cancelled.future().onComplete(none -> action.run());
  }

  @Override
  public final long remainingMillis() {
    return acquisition.lock().remainingMillis();
  }

  @Override
  public final BalsaException expiry() {
    return acquisition.lock().expiry();
  }

  /** Returns whether the lock's key is gone, or may be. */
  final boolean hasEnded() {
    return acquisition.lock().keyEnded().isComplete();
  }

  /**
   * Runs the work on the caller's scheduler, and completes on the client's scheduler. Once the work
   * has begun, any failure is a {@link WorkFailure}.
   */
  final <T> Future<T> run(Scheduler caller, Supplier<Future<T>> work) {
    if (!acquisition.receive()) {
      return Future.failedFuture(reason());
    }
    Promise<T> outcome = Promise.promise();
    acquisition.onAbandonment(() -> outcome.tryFail(WorkFailure.cancelled(null)));
    try {
      caller.later(
          () -> {
            if (acquisition.isWithdrawn()) { // The caller gave up while this task was queued.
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

  /** Works like {@link #run}, for work that a routine starts and no caller waits for. */
  final <T> Future<T> runInRoutine(Scheduler caller, Supplier<Future<T>> work) {
    Scheduler.Pending reported = report(this::mustEnd);
    Scheduler.Pending starting = report(() -> true);
    Future<T> outcome = run(caller, work);
    if (!starting.equals(Scheduler.Pending.NONE) && !outcome.isComplete()) {
      caller.later(starting::cancel); // Runs when the work has returned its future, or awaits.
    }
    return outcome.andThen(
        _ -> {
          starting.cancel();
          reported.cancel();
        });
  }

  /** Tells a test store of work, for which it waits while the condition holds. */
  private Scheduler.Pending report(BooleanSupplier isAwaited) {
    return clientContext
        .scheduler()
        .hooks()
        .workBegan(acquisition.name(), isAwaited, acquisition.holder()::worksOn);
  }

  /** A leader's or an owner's work may go on until it is told to stop. */
  boolean mustEnd() {
    return acquisition.alarm().isComplete();
  }

  /**
   * Refuses a null, which is usually a forgotten future whose work would go on without the lock.
   */
  static <F extends Future<?>> F required(F ofWork) {
    return Objects.requireNonNull(ofWork, "the work's future");
  }

  private <T> Future<T> begin(Supplier<Future<T>> work) {
    Thread outer = acquisition.holder().enterThread();
    try {
      return required(work.get());
    } catch (Throwable thrown) {
      return Future.failedFuture(thrown);
    } finally {
      acquisition.holder().leaveThread(outer);
    }
  }

  /**
   * Judges the work; only the first call counts. Call this on the work's own thread as soon as the
   * work has ended, because a stop that arrives later cannot have cut the work short.
   */
  public final void judge(boolean hasThrown) {
    if (verdict == null) {
      verdict = acquisition.state().verdict(hasThrown);
    }
  }

  private <T> void finish(AsyncResult<T> work, Scheduler caller, Promise<T> outcome) {
    judge(work.failed());
    Runnable report =
        () -> {
          switch (verdict) {
            case STOPPED -> outcome.tryFail(WorkFailure.cancelled(work.cause()));
            case FAILED -> outcome.tryFail(WorkFailure.failed(work.cause()));
            // The release, or the write that records a job's run, reports the loss.
            case DONE, LOST -> outcome.tryComplete(work.result());
          }
        };
    if (verdict == Verdict.STOPPED || (work.failed() && isCutShort(work.cause()))) {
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
                    acquisition.name());
              }
              report.run();
            });
  }

  /** Returns why the work had to stop. If no stop is known, a guarded write has missed the key. */
  final BalsaException reason() {
    BalsaException known = acquisition.state().reason();
    return known != null ? known : ClientErrors.keyLost(acquisition.lock().key());
  }

  /** Releases the lock. A failure is not reported, because the client keeps retrying. */
  final Future<Void> release() {
    cancelled.tryComplete();
    Future<Void> released = acquisition.unlock().otherwiseEmpty();
    acquisition.endWork();
    return released;
  }

  /**
   * Releases the lock, and returns the work's outcome. A shutdown waits for this release, because
   * only the deletion shows for certain that the lock was held throughout the work.
   */
  final <T> Future<T> release(AsyncResult<T> work) {
    return acquisition.unlock().transform(released -> outcome(work));
  }

  private <T> Future<T> outcome(AsyncResult<T> work) {
    Throwable thrown = work.cause() instanceof WorkFailure own ? own.getCause() : work.cause();
    if (thrown != null) {
      return Future.failedFuture(thrown);
    }
    BalsaException loss = acquisition.state().loss();
    if (loss != null) {
      return Future.failedFuture(ClientErrors.lostDuringWork(loss));
    }
    return work.succeeded()
        ? Future.succeededFuture(work.result())
        : Future.failedFuture(ClientErrors.cancelledWork(reason()));
  }
}
