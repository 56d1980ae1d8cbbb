package io.balsa.client.scope;

import io.balsa.client.Routine;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the background loop behind {@code Job.schedule}, {@code Election.whileLeading} and each
 * partition of {@code Partitions.whileOwning}. Each round waits for a lock or leadership, and runs
 * the application's work under it. The loop backs off after failures, and repeats until the {@link
 * Routine} is closed.
 */
public final class RoutineLoop implements ClientRoutine {
  private static final Logger LOG = LoggerFactory.getLogger(RoutineLoop.class);

  /** The pause between two runs, which prevents a busy loop if the work ends at once. */
  static final long PAUSE_MILLIS = 1_000;

  private final ClientContext clientContext;
  private final Scheduler scheduler;
  private final Shutdown shutdown;
  private final String name;
  private final BooleanSupplier isOwnerEnding;
  private final Supplier<Acquisition> calls;
  private final Function<Acquisition, Future<Long>> round;
  private final Backoff workBackoff = Backoff.ofWork();
  private final Backoff clusterBackoff = Backoff.ofFailures();
  private final Promise<Void> ended = Promise.promise();
  private final Promise<Void> stopRequested = Promise.promise();
  private volatile Acquisition call; // The current round's call; null between rounds.
  private Scheduler.Pending timer = Scheduler.Pending.NONE;
  private boolean isClosed;
  private boolean hasWarnedOfOutage;
  private boolean beganInUsualStart; // Whether the round's failure would be no sign of an outage.
  private boolean isWoken; // Whether the next round should start without a delay.
  private boolean keepsBackoff;
  private boolean followsCalendar;
  private long roundBeganNanos;

  /**
   * Creates the loop without starting it.
   *
   * @param name identifies the routine in log messages
   * @param isOwnerEnding tells whether the client is being closed, or the verticle undeployed
   * @param calls begins the call for each round
   * @param round performs one round, and returns the milliseconds until the next round
   */
  RoutineLoop(
      ClientContext clientContext,
      Shutdown shutdown,
      String name,
      BooleanSupplier isOwnerEnding,
      Supplier<Acquisition> calls,
      Function<Acquisition, Future<Long>> round) {
    this.clientContext = clientContext;
    this.scheduler = clientContext.scheduler();
    this.shutdown = shutdown;
    this.name = name;
    this.isOwnerEnding = isOwnerEnding;
    this.calls = calls;
    this.round = round;
  }

  @Override
  public Future<Void> ended() {
    return ended.future();
  }

  /** Runs the action as soon as the loop is told to stop, without waiting for its work. */
  void onStop(Runnable action) {
    Future.any(stopRequested.future(), ended()).onComplete(none -> action.run());
  }

  boolean isEnding() {
    return isClosed || isOwnerEnding.getAsBoolean();
  }

  /**
   * Lets the backoff grow however long a failed round has taken. Otherwise a round that outlasts
   * the longest backoff counts as healthy, which suits only work that runs until it is cancelled.
   */
  void keepBackoffAfterLongRounds() {
    keepsBackoff = true;
  }

  /** Declares that the delays between rounds are the application's times, as a job's are. */
  void followCalendar() {
    followsCalendar = true;
  }

  /** Begins a round. Must be called on the client's scheduler. */
  void start() {
    if (isEnding()) {
      ended.tryComplete();
      return;
    }
    isWoken = false;
    roundBeganNanos = scheduler.nanos();
    beganInUsualStart = clientContext.isInUsualStart();
    call = calls.get();
    round.apply(call).onComplete(this::next);
  }

  /**
   * Begins the next round without delay, because the state that the routine has read may be
   * outdated. Must be called on the client's scheduler.
   */
  void wake() {
    isWoken = true;
    workBackoff.reset();
    if (call == null && !isEnding()) {
      timer.cancel();
      timer = scheduler.forSteps().after(1, this::start);
    }
  }

  private void next(AsyncResult<Long> outcome) {
    Acquisition over = call;
    call = null;
    if (outcome.cause() instanceof WorkFailure failure) {
      log(failure);
    }
    if (isEnding()) {
      ended.tryComplete();
    } else {
      long millis = delayMillis(outcome);
      timer = schedulerAfter(outcome).after(isWoken ? 1 : millis, this::start);
    }
    over.end();
  }

  /** Unless the round has come to its own end, the next one only repeats it. */
  private Scheduler schedulerAfter(AsyncResult<Long> outcome) {
    boolean hasWorkFailed =
        outcome.cause() instanceof WorkFailure failure && !failure.isCancellation();
    if (isWoken || (outcome.failed() && !hasWorkFailed)) {
      return scheduler.forSteps();
    }
    return followsCalendar ? scheduler.forCalendar() : scheduler;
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
    if (outcome.failed() && !(outcome.cause() instanceof WorkFailure)) {
      if (!hasWarnedOfOutage && !beganInUsualStart) {
        hasWarnedOfOutage = true;
        LOG.warn(
            "routine could not start or record its work; retrying with backoff {} reason=\"{}\"",
            name,
            outcome.cause().getMessage());
      }
      return clusterBackoff.nextMillis(scheduler.random());
    }
    hasWarnedOfOutage = false;
    clusterBackoff.reset();
    if (outcome.cause() instanceof WorkFailure failure && !failure.isCancellation()) {
      long roundMillis = TimeUnit.NANOSECONDS.toMillis(scheduler.nanos() - roundBeganNanos);
      if (!keepsBackoff && roundMillis > workBackoff.millisMax()) {
        workBackoff.reset();
      }
      long now = scheduler.wallMillis();
      long backoffEnd = now + workBackoff.nextMillis(scheduler.random());
      long retry = failure.retryMillis(backoffEnd);
      // Without this reset, the backoff would outgrow short periods, which would then never get a
      // second attempt.
      if (retry != backoffEnd) {
        workBackoff.reset();
      }
      return Math.max(1, retry - now);
    }
    workBackoff.reset();
    return outcome.succeeded() ? outcome.result() : PAUSE_MILLIS;
  }

  /** Stops the loop, and cancels the current round. Must be called on the client's scheduler. */
  void stop() {
    stopRepeating();
    if (call != null) {
      call.cancel(ClientErrors.routineClosed());
    }
  }

  private void stopRepeating() {
    isClosed = true;
    stopRequested.tryComplete();
    timer.cancel();
    if (call == null) {
      ended.tryComplete();
    }
  }

  /**
   * Returns whether the current round's work runs on this thread. May be called from any thread.
   */
  boolean runsOn(Thread thread) {
    Acquisition running = call;
    return running != null && running.holder().worksOn(thread);
  }

  @Override
  public Future<Void> stopOtherWork(Thread worker) {
    scheduler.run(this::stopRepeating); // The loop has no other run.
    return Future.succeededFuture();
  }

  @Override
  public Future<Void> stopWork() {
    stopRequested.tryComplete();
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
    return shutdown.cancelAndAwaitWork(call, ClientErrors.routineClosed());
  }

  @Override
  public Future<Void> close() {
    stopRequested.tryComplete();
    Acquisition running = call;
    boolean wouldDeadlock =
        runsOn(Thread.currentThread()) || (running != null && running.holder().isExiting());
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
    Acquisition running = call;
    Future<Boolean> workEnded = stopAndAwaitWork();
    Future<Boolean> released = shutdown.completesWithin(Shutdown.WORK_MILLIS, ended());
    return workEnded
        .compose(hasEnded -> hasEnded ? released : workEnded)
        .compose(
            isInTime ->
                isInTime ? Future.succeededFuture() : Future.failedFuture(stillRunning(running)));
  }

  private Throwable stillRunning(Acquisition running) {
    return ClientErrors.unanswered(
        name
            + ": the work has not stopped within "
            + Math.min(Shutdown.WORK_MILLIS, running.millisSinceCancellation())
            + " ms, and keeps its lock");
  }
}
