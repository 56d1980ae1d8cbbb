package io.balsa.client.scope;

import io.balsa.client.BalsaException;
import io.balsa.client.JobRun;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Retry;
import io.balsa.client.core.Scheduler;
import io.balsa.client.job.JobKeys;
import io.balsa.client.job.JobPlanner;
import io.balsa.client.job.JobRecord;
import io.balsa.client.job.JobState;
import io.balsa.client.job.PeriodRange;
import io.balsa.client.lock.HeldLock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs one attempt at a periodic job while the job's lock is held. It records the start in the
 * store, runs the application's work, and records the outcome. Each write succeeds only if the lock
 * is still held, so a client that has lost the lock cannot overwrite its successor's record.
 */
public final class JobExecution extends HeldScope implements JobRun {
  private static final Logger LOG = LoggerFactory.getLogger(JobExecution.class);

  /** The state that all executions of a job share. */
  static final class Shared {
    private final ClientContext clientContext;
    private final JobKeys keys;
    private final JobPlanner planner;
    private PeriodRange loggedMissed; // The missed periods last logged; null at first.

    Shared(ClientContext clientContext, JobKeys keys, JobPlanner planner) {
      this.clientContext = clientContext;
      this.keys = keys;
      this.planner = planner;
    }
  }

  private final Shared job;
  private final Scheduler scheduler;
  // This field is set before the work begins. The work may read it on any thread.
  private volatile JobPlanner.Run run;

  private JobRecord begun;
  private long startNanos;
  private long durationMillis;
  private RefusedException timeout; // Null unless the work has timed out.

  JobExecution(Shared job, Acquisition call, HeldLock lock) {
    super(job.clientContext, call, lock);
    this.job = job;
    this.scheduler = job.clientContext.scheduler();
  }

  @Override
  public long periodStartMillis() {
    return run.start();
  }

  @Override
  public Long lastDoneMillis() {
    return run.lastDone();
  }

  @Override
  public int attempt() {
    return run.attempt();
  }

  // ---- The start

  /**
   * Records the start of the attempt. Returns false if the keys have changed since they were read.
   */
  Future<Boolean> recordStart(JobState state, JobPlanner.Run due, String instance) {
    run = due;
    // From here on a shutdown waits, so that it can withdraw the attempt from the record.
    if (!acquisition().receive()) {
      RefusedException why = acquisition().cancellation();
      return Future.failedFuture(why != null ? why : ClientErrors.beforeSending(reason(), "job: "));
    }
    begun = job.planner.begun(state, due, fencingToken(), instance, scheduler.wallMillis());
    return Retry.until(
            scheduler,
            Deadline.NEVER,
            failure -> failure instanceof OutcomeUnknownException && shouldContinue(),
            () -> job.keys.begin(held(), state, begun))
        .recover(job.keys::explainDenial)
        // Log even after a failure: the write may have been applied, and have counted the missed
        // periods.
        .andThen(written -> logMissed(run.missed()))
        .recover(
            failure ->
                recordAndFail(begun.withdrawn(0), ClientErrors.beforeSending(failure, "job: "))
                    .map(false));
  }

  private boolean shouldContinue() {
    return !hasEnded() && acquisition().cancellation() == null && !job.clientContext.isClosed();
  }

  private void logMissed(PeriodRange missed) {
    if (missed.equals(job.loggedMissed)) {
      return;
    }
    job.loggedMissed = missed;
    if (missed.count() == 1) {
      LOG.warn(
          "a period has ended without a success job={} periodStart={}",
          job.keys.name(),
          Instant.ofEpochMilli(missed.first()));
    } else if (missed.count() > 1) {
      LOG.warn(
          "periods have ended without a success job={} count={} firstPeriodStart={} lastPeriodStart={}",
          job.keys.name(),
          missed.count(),
          Instant.ofEpochMilli(missed.first()),
          Instant.ofEpochMilli(missed.last()));
    }
  }

  // ---- The work

  /** Runs the work, and succeeds once the period is recorded as done. */
  Future<Void> perform(Scheduler caller, Function<? super JobExecution, ? extends Future<?>> work) {
    return work(caller, work)
        .compose(
            none -> {
              if (timeout != null) {
                LOG.warn(
                    "a run has outlasted its timeout, but counts as a success because it was not interrupted and did not check for a cancellation job={} {}",
                    job.keys.name(),
                    logFields());
              }
              return recordSuccess(Backoff.ofWork(), true);
            },
            this::recordFailure);
  }

  private Future<Void> work(
      Scheduler caller, Function<? super JobExecution, ? extends Future<?>> work) {
    long limit = job.planner.timeoutMillis();
    Scheduler calendar = scheduler.forCalendar();
    Scheduler.Pending timer =
        limit == 0 ? Scheduler.Pending.NONE : calendar.after(limit, () -> timeOut(limit));
    startNanos = calendar.nanos();
    Supplier<Future<Void>> task = () -> required(work.apply(this)).mapEmpty();
    return (job.planner.isScheduled() ? runInRoutine(caller, task) : run(caller, task))
        .andThen(
            ended -> {
              timer.cancel();
              durationMillis = TimeUnit.NANOSECONDS.toMillis(calendar.nanos() - startNanos);
            });
  }

  @Override
  boolean mustEnd() {
    return true;
  }

  private void timeOut(long limit) {
    if (shouldContinue()) {
      timeout = ClientErrors.timeout("the run was cancelled at its timeout of " + limit + " ms");
      LOG.warn("cancelling a run at its timeout job={} {}", job.keys.name(), logFields());
      acquisition().timeOut();
    }
  }

  private String logFields() {
    return "periodStart=" + Instant.ofEpochMilli(run.start()) + " attempt=" + run.attempt();
  }

  // ---- The end

  private Future<Void> recordFailure(Throwable failure) {
    if (!(failure instanceof WorkFailure workFailure)) { // The work has not begun.
      return recordAndFail(begun.withdrawn(durationMillis), failure);
    }
    Throwable thrown = workFailure.getCause();
    if (thrown == null) {
      thrown = ClientErrors.notRecorded(job.keys.name(), timeout != null ? timeout : reason());
    }
    if (workFailure.isCancellation() && timeout == null) {
      if (acquisition().cancellation() != null && job.planner.isScheduled()) {
        LOG.info(
            "the run was cancelled, and will be repeated unless its period ends first job={} {}",
            job.keys.name(),
            logFields());
      }
      // If it was not a shutdown, the lock is lost, and the next holder counts the attempt.
      boolean isShutdown = acquisition().cancellation() != null;
      return recordAndFail(
          isShutdown ? begun.withdrawn(durationMillis) : null, WorkFailure.cancelled(thrown));
    }
    if (job.planner.isLast(run.attempt())) {
      LOG.warn("a period has no attempt left job={} {}", job.keys.name(), logFields());
    }
    String message = timeout != null ? timeout.getMessage() : JobRecord.describe(thrown);
    return recordAndFail(
        begun.failed(durationMillis, message),
        WorkFailure.failed(thrown, logFields(), this::retryMillis));
  }

  /**
   * Returns when to retry after a failure. If the backoff reaches into the next period, the other
   * clients get to try first, because this client may be the cause of the failure.
   */
  private long retryMillis(long backoffEndMillis) {
    return backoffEndMillis < run.next()
        ? backoffEndMillis
        : run.next() + 2 * JobRoutine.headStartMillisMax(run.next() - run.start());
  }

  /**
   * Writes the record if possible, and then fails with the given outcome. If the write fails, the
   * next lock holder finds an attempt that never reported its end.
   */
  private Future<Void> recordAndFail(JobRecord record, Throwable outcome) {
    Future<?> written =
        record == null || hasEnded()
            ? Future.succeededFuture()
            : job.keys.write(held(), null, record);
    return written.transform(either -> Future.failedFuture(outcome));
  }

  /**
   * Records the success, and keeps the lock while retrying so that no client repeats the work. A
   * scheduled job retries until its period ends. {@code runIfDue} instead fails with an {@link
   * OutcomeUnknownException} if the write is refused, as when the user lacks the permission.
   */
  private Future<Void> recordSuccess(Backoff backoff, boolean isFirstTry) {
    return job.clientContext
        .retry(this::writeSuccess, () -> !hasEnded())
        .transform(
            written -> {
              if (written.succeeded() && written.result()) {
                return Future.succeededFuture();
              }
              if (!(written.cause() instanceof BalsaException refusal) || hasEnded()) {
                return Future.failedFuture(ClientErrors.notRecorded(job.keys.name(), reason()));
              }
              BalsaException why =
                  ClientErrors.isDenied(refusal)
                      ? ClientErrors.deniedOn(refusal, job.keys.prefix())
                      : refusal;
              long remaining = run.next() - scheduler.wallMillis();
              if (!job.planner.isScheduled() || !shouldContinue() || remaining <= 0) {
                return Future.failedFuture(ClientErrors.notRecorded(job.keys.name(), why));
              }
              if (isFirstTry) {
                LOG.warn(
                    "cannot record a successful run; keeping the lock and retrying"
                        + " job={} {} reason=\"{}\"",
                    job.keys.name(),
                    logFields(),
                    why.getMessage());
              }
              long millis = Math.min(remaining, backoff.nextMillis(scheduler.random()));
              return acquisition()
                  .pause(scheduler, millis, Promise.promise())
                  .compose(none -> recordSuccess(backoff, false));
            });
  }

  /**
   * Marks the period done, unless an operator has moved the key {@code done} further ahead during
   * the run.
   */
  private Future<Boolean> writeSuccess() {
    JobRecord record = job.planner.succeeded(begun, run, durationMillis);
    return job.keys
        .read()
        .compose(
            state ->
                job.keys.write(held(), state.isDone(run.start()) ? null : run.start(), record));
  }
}
