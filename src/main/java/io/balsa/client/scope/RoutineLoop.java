package io.balsa.client.scope;

import io.balsa.client.Routine;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats a round of waiting for a hold and working under it, until it is closed. */
public final class RoutineLoop implements Routine {
  private static final Logger LOG = LoggerFactory.getLogger(RoutineLoop.class);

  /** Between two runs, where the first may have ended at once. */
  static final long PAUSE_MILLIS = 1_000;

  private final ClientContext clientContext;
  private final Scheduler scheduler;
  private final Shutdown shutdown;
  private final String name;
  private final BooleanSupplier isOwnerEnding;
  private final Supplier<ScopedCall> calls;
  private final Function<ScopedCall, Future<Long>> round;
  private final Backoff workBackoff = Backoff.ofWork();
  private final Backoff clusterBackoff = Backoff.ofFailures();
  private final Promise<Void> ended = Promise.promise();
  private volatile ScopedCall call; // Of the round under way; null between two.
  private Scheduler.Pending timer = Scheduler.Pending.NONE;
  private boolean isClosed;
  private boolean isInOutage;
  private boolean isWoken; // The next round follows the present round without a delay.

  /**
   * Not started yet.
   *
   * @param name for the log
   * @param isOwnerEnding whether its client is being closed, or its verticle undeployed
   * @param calls begins the call of a round
   * @param round gives the milliseconds until the next round
   */
  RoutineLoop(
      ClientContext clientContext,
      Shutdown shutdown,
      String name,
      BooleanSupplier isOwnerEnding,
      Supplier<ScopedCall> calls,
      Function<ScopedCall, Future<Long>> round) {
    this.clientContext = clientContext;
    this.scheduler = clientContext.scheduler();
    this.shutdown = shutdown;
    this.name = name;
    this.isOwnerEnding = isOwnerEnding;
    this.calls = calls;
    this.round = round;
  }

  /** Succeeds when it is closed, and no round is under way. */
  public Future<Void> ended() {
    return ended.future();
  }

  boolean isEnding() {
    return isClosed || isOwnerEnding.getAsBoolean();
  }

  /** Begins a round. On the scheduler. */
  void start() {
    if (isEnding()) {
      ended.tryComplete();
      return;
    }
    isWoken = false;
    call = calls.get();
    round.apply(call).onComplete(this::next);
  }

  /**
   * Begins the next round without its delay, because what the routine has read may be outdated. On
   * the scheduler.
   */
  void wake() {
    isWoken = true;
    workBackoff.reset();
    if (call == null && !isEnding()) {
      timer.cancel();
      timer = scheduler.after(1, this::start);
    }
  }

  private void next(AsyncResult<Long> outcome) {
    ScopedCall over = call;
    call = null;
    if (outcome.cause() instanceof WorkFailure failure) {
      log(failure);
    }
    if (isEnding()) {
      ended.tryComplete();
    } else {
      long millis = delayMillis(outcome);
      timer = scheduler.after(isWoken ? 1 : millis, this::start);
    }
    over.end();
  }

  private void log(WorkFailure failure) {
    Throwable thrown = failure.getCause();
    if (failure.isCancellation()) {
      if (thrown != null && !(thrown instanceof InterruptedException)) {
        LOG.info("work stopped after its cancellation {} reason=\"{}\"", name, thrown.toString());
      }
    } else {
      LOG.warn("work failed {}", (name + " " + failure.getMessage()).strip(), thrown);
    }
  }

  private long delayMillis(AsyncResult<Long> outcome) {
    boolean wasInOutage = isInOutage;
    isInOutage = outcome.failed() && !(outcome.cause() instanceof WorkFailure);
    if (isInOutage) {
      if (!wasInOutage) {
        LOG.warn(
            "routine could not start or record its work; retrying with backoff {} reason=\"{}\"",
            name,
            outcome.cause().getMessage());
      }
      return clusterBackoff.nextMillis(scheduler.random());
    }
    clusterBackoff.reset();
    if (outcome.cause() instanceof WorkFailure failure && !failure.isCancellation()) {
      long now = scheduler.wallMillis();
      long backoffEnd = now + workBackoff.nextMillis(scheduler.random());
      long retry = failure.retryMillis(backoffEnd);
      if (retry != backoffEnd) { // Or short periods would never get a second attempt again.
        workBackoff.reset();
      }
      return Math.max(1, retry - now);
    }
    workBackoff.reset();
    return outcome.succeeded() ? outcome.result() : PAUSE_MILLIS;
  }

  /** Begins no further round, and cancels the present one. On the scheduler. */
  void stop() {
    stopRepeating();
    if (call != null) {
      call.cancel(ClientErrors.routineClosed());
    }
  }

  private void stopRepeating() {
    isClosed = true;
    timer.cancel();
    if (call == null) {
      ended.tryComplete();
    }
  }

  /** Begins no further round, but lets the present round continue. Any thread. */
  public void stopAfterRound() {
    scheduler.run(this::stopRepeating);
  }

  /**
   * Stops the routine, and succeeds when its work has ended or the time for that is up. Unlike
   * {@link #close}, it does not wait for the cluster to confirm the release. Any thread.
   */
  public Future<Void> stopWork() {
    return clientContext.release(
        () ->
            stopAndAwaitWork()
                .andThen(
                    hasEnded -> {
                      if (!hasEnded.result()) {
                        LOG.warn(
                            "cancelled work has not stopped in time, and keeps its lock until it ends or the client closes {}",
                            name);
                      }
                    })
                .mapEmpty());
  }

  private Future<Boolean> stopAndAwaitWork() {
    stopRepeating();
    if (call == null) {
      return Future.succeededFuture(true);
    }
    boolean isJustCancelled = call.cancellation() == null;
    return shutdown.awaitWork(call.cancel(ClientErrors.routineClosed()), isJustCancelled);
  }

  @Override
  public Future<Void> close() {
    ScopedCall running = call;
    boolean wouldDeadlock = running != null && (running.runsOnThisThread() || running.isExiting());
    return clientContext.release(
        () -> {
          if (wouldDeadlock) {
            stop();
            return Future.succeededFuture();
          }
          return stopAndAwaitRelease();
        });
  }

  private Future<Void> stopAndAwaitRelease() {
    Future<Boolean> workEnded = stopAndAwaitWork();
    Future<Boolean> released = shutdown.completesWithin(Shutdown.WORK_MILLIS, ended());
    return workEnded
        .compose(hasEnded -> hasEnded ? released : workEnded)
        .compose(
            isInTime -> isInTime ? Future.succeededFuture() : Future.failedFuture(stillRunning()));
  }

  private Throwable stillRunning() {
    return ClientErrors.unanswered(
        name
            + ": the work has not stopped within "
            + Shutdown.WORK_MILLIS
            + " ms, and keeps its lock");
  }
}
