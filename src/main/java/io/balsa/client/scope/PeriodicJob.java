package io.balsa.client.scope;

import io.balsa.client.Job;
import io.balsa.client.JobOptions;
import io.balsa.client.JobRun;
import io.balsa.client.Routine;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.Scheduler;
import io.balsa.client.core.VerticleInstance;
import io.balsa.client.job.JobPlanner;
import io.balsa.client.job.NamedJob;
import io.vertx.core.Future;
import java.util.Objects;
import java.util.function.Function;

/**
 * Implements {@link Job}, the API for running work once per period across all clients. {@code
 * runIfDue} uses a {@link JobRunner} to check the job once and run it if it is due. {@code
 * schedule} starts a {@link JobRoutine}, which repeats that check in the background.
 */
public final class PeriodicJob extends NamedJob implements Job {
  private static final long EARLY_MILLIS_MAX = 200;

  private final Scopes scopes;
  private final JobRunner.Parts parts;
  private final ControlWatches controls;
  private final JobOptions options;
  private final ClientContext clientContext;
  private final Scheduler scheduler;
  private final JobPlanner planner;
  private final JobRunner triggered; // Serves all calls of runIfDue.

  PeriodicJob(Scopes scopes, JobRunner.Parts parts, ControlWatches controls, JobOptions options) {
    super(parts.clientContext(), parts.keys(), () -> true);
    this.scopes = scopes;
    this.parts = parts;
    this.controls = controls;
    this.options = new JobOptions(options);
    this.clientContext = parts.clientContext();
    this.scheduler = clientContext.scheduler();
    this.planner = new JobPlanner(options, /* isScheduled= */ false);
    this.triggered = new JobRunner(parts, planner, revision -> {});
  }

  @Override
  public <T> Future<Boolean> runIfDue(Function<JobRun, Future<T>> work) {
    return executeIfDue(Objects.requireNonNull(work, "work"));
  }

  /** Works like {@link #runIfDue}, for an adapter that reports the work's events. */
  public <T> Future<Boolean> executeIfDue(Function<? super JobExecution, Future<T>> work) {
    Scheduler caller = scheduler.ofCaller();
    return scopes.once(
        "job=" + parts.keys().name(),
        caller,
        options.getTtlSeconds(),
        call ->
            awaitNearPeriod()
                .compose(none -> triggered.tryOnce(call, caller, work))
                .map(outcome -> outcome.step() instanceof JobPlanner.Run)
                .recover(
                    failure ->
                        Future.failedFuture(
                            failure instanceof WorkFailure ? failure.getCause() : failure)));
  }

  /**
   * Waits for the next period if it is about to start, because an external trigger that is set for
   * that time may fire slightly early.
   */
  private Future<Void> awaitNearPeriod() {
    long now = scheduler.wallMillis();
    long next = planner.next(now);
    return next - now <= EARLY_MILLIS_MAX && next - now <= tenthOfPeriod(next)
        ? scheduler.delay(next - now + 1)
        : Future.succeededFuture();
  }

  private long tenthOfPeriod(long start) {
    return (planner.next(start) - start) / 10;
  }

  @Override
  public <T> Routine schedule(Function<JobRun, Future<T>> work) {
    Objects.requireNonNull(work, "work");
    Runnable freeName = claimName(null);
    try {
      RoutineLoop routine = scheduleClaimed(work);
      routine.onStop(freeName);
      return routine;
    } catch (RuntimeException notStarted) {
      freeName.run();
      throw notStarted;
    }
  }

  /**
   * Reserves the job's name for the caller, or throws if the caller already schedules such a job.
   * Returns the action that frees the name.
   *
   * @param group tells apart callers that share a client outside a verticle; may be null
   */
  public Runnable claimName(Object group) {
    return scopes.claim(
        parts.keys().prefix(),
        group,
        "job '"
            + parts.keys().name()
            + "' is already scheduled, and only one of the two would run in each period: give"
            + " different work a different name, or close the first routine before you schedule"
            + " the job again");
  }

  /** Works like {@link #schedule}, for a caller that has {@linkplain #claimName the name}. */
  public <T> RoutineLoop scheduleClaimed(Function<? super JobExecution, Future<T>> work) {
    Scheduler caller = clientContext.schedulerOfCaller();
    VerticleInstance owner = VerticleInstance.current();
    JobRoutine routine =
        new JobRoutine(
            parts, new JobPlanner(options, /* isScheduled= */ true), controls, caller, work);
    return scopes.repeat(
        "job=" + parts.keys().name(),
        caller,
        options.getTtlSeconds(),
        loop -> routine.attach(loop, owner),
        routine::round);
  }
}
