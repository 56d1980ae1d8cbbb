package io.balsa.client.scope;

import io.balsa.client.Change;
import io.balsa.client.core.Scheduler;
import io.balsa.client.core.VerticleInstance;
import io.balsa.client.job.JobPlanner;
import io.balsa.client.watch.DeletionWatch;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Drives a scheduled job in one client: it lets a {@link JobRunner} run the job if it is due, and
 * decides when to check again. The next check happens when the next period starts, when another
 * client releases the job's lock, or when an operator sends a command.
 *
 * <p>This class must be used only on the client's scheduler.
 *
 * <p>When a period starts, the client that last ran the job tries the lock first, and the others
 * try up to 0.5 s later. Between runs, each client reads the job's keys every 50 s, or every 5 s
 * while the members have no room for its watch.
 *
 * <p>A run costs four writes, however many clients there are: taking the lock, recording the start,
 * recording the end, and releasing the lock. If a client's runs are over 10 s apart, each run also
 * grants and revokes a lease. The other clients watch the lock during the run.
 */
final class JobRoutine {
  // Sleep is limited because the wall clock may jump, and an operator may change the keys.
  private static final long SLEEP_MILLIS_MAX = 50_000;
  private static final long POLL_MILLIS = 5_000;
  private static final long HEAD_START_MILLIS_MAX = 500;

  private final JobRunner.Parts parts;
  private final JobPlanner planner;
  private final Scheduler scheduler;
  private final Scheduler caller;
  private final Function<? super JobExecution, ? extends Future<?>> work;
  private final ControlWatches.Listener control;
  private final JobRunner runner;
  private RoutineLoop routineLoop;
  private Long ownDone; // The start of the last period that this routine completed itself.

  JobRoutine(
      JobRunner.Parts parts,
      JobPlanner planner,
      ControlWatches controls,
      Scheduler caller,
      Function<? super JobExecution, ? extends Future<?>> work) {
    this.parts = parts;
    this.planner = planner;
    this.scheduler = parts.clientContext().scheduler();
    this.caller = caller;
    this.work = work;
    this.control = controls.listener(parts.keys().controlKey(), () -> routineLoop.wake());
    this.runner = new JobRunner(parts, planner, control::watchAfter);
  }

  /** Connects this job to the loop that repeats it. Must be called before the first round. */
  void attach(RoutineLoop loop, VerticleInstance owner) {
    routineLoop = loop;
    loop.keepBackoffAfterLongRounds();
    loop.followCalendar();
    parts.scheduled().register(parts.keys().name(), loop, owner);
    loop.ended().onComplete(none -> control.close());
  }

  /** Runs the job if it is due, and returns the time until the next round. */
  Future<Long> round(Acquisition call) {
    Promise<Long> sleep = Promise.promise();
    standBy(call, sleep);
    return sleep.future();
  }

  private void standBy(Acquisition call, Promise<Long> sleep) {
    if (call.cancellation() != null) {
      sleep.complete(1L);
      return;
    }
    runner
        .tryOnce(call, caller, work)
        .onComplete(
            outcome -> {
              if (outcome.step() instanceof JobPlanner.Busy && call.cancellation() == null) {
                awaitRelease(call, outcome.state().revision())
                    .onComplete(none -> standBy(call, sleep));
              } else {
                Future.succeededFuture(outcome)
                    .map(this::sleepMillis)
                    .map(millis -> control.isPolling() ? Math.min(millis, POLL_MILLIS) : millis)
                    .onComplete(sleep);
              }
            },
            sleep::fail);
  }

  /** Completes when a key of the lock is deleted, the call is cancelled, or a TTL has passed. */
  private Future<Void> awaitRelease(Acquisition call, long revision) {
    Promise<Void> over = Promise.promise();
    DeletionWatch watch =
        DeletionWatch.following(
            parts.watches(),
            parts.keys().lockPrefix(),
            revision + 1,
            event -> {
              if (event.changes().stream().anyMatch(Change::isDelete)) {
                over.tryComplete();
              }
            });
    // If the watch fails, for example for lack of a permission, the timer still ends the wait.
    watch.deleted().onSuccess(mustReread -> over.tryComplete());
    long millis =
        Math.min(SLEEP_MILLIS_MAX, TimeUnit.SECONDS.toMillis(parts.lockOptions().getTtlSeconds()));
    return call.pause(scheduler, millis, over).andThen(none -> watch.cancel());
  }

  private long sleepMillis(JobRunner.Outcome outcome) {
    long until = 0;
    if (outcome.step() instanceof JobPlanner.Run run) {
      ownDone = run.start();
      until = run.next();
    } else if (outcome.step() instanceof JobPlanner.Wait wait) {
      until = wait.until();
    }
    long millis = until - scheduler.wallMillis();
    if (scheduler.hooks().hasExactCalendar()) {
      return Math.max(0, millis);
    }
    if (millis <= 0 || millis >= SLEEP_MILLIS_MAX) {
      return millis <= 0 ? 1 : SLEEP_MILLIS_MAX;
    }
    boolean hasRunLast =
        outcome.step() instanceof JobPlanner.Run
            || (ownDone != null && ownDone.equals(outcome.state().done()));
    return hasRunLast ? millis : millis + headStartMillis(until);
  }

  /**
   * Returns a random delay that gives the client that ran last a head start. The other clients then
   * find the lock taken, and send no write.
   */
  private long headStartMillis(long start) {
    long most = headStartMillisMax(planner.next(start) - start);
    return most / 5 + scheduler.random().nextLong(most - most / 5 + 1);
  }

  /** Returns the longest head start for a period of the given length. */
  static long headStartMillisMax(long periodMillis) {
    return Math.min(HEAD_START_MILLIS_MAX, periodMillis / 10);
  }
}
