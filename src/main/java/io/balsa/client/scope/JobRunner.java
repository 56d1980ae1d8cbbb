package io.balsa.client.scope;

import io.balsa.client.ErrorKinds;
import io.balsa.client.LockOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.balsa.client.job.JobKeys;
import io.balsa.client.job.JobPlanner;
import io.balsa.client.job.JobState;
import io.balsa.client.lock.Locks;
import io.balsa.client.watch.Watches;
import io.balsa.data.HolderLimit;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether a periodic job is due, and if so takes the job's lock and runs it through a {@link
 * JobExecution}. Clients do not queue for the lock. They try it only after reading that it is free,
 * so normally only one client writes.
 *
 * <p>This class must be used only on the client's scheduler.
 */
final class JobRunner {
  private static final Logger LOG = LoggerFactory.getLogger(JobRunner.class);
  private static final int START_RETRIES_MAX = 3;

  /** A job's keys and lock options, and the client's services that the job needs. */
  record Parts(
      Watches watches,
      Locks locks,
      JobKeys keys,
      LockOptions lockOptions,
      ScheduledJobs scheduled) {
    ClientContext clientContext() {
      return watches.channel().context();
    }
  }

  /**
   * The step that a check decided on, and the state that it read. A step of type {@code Run} means
   * that the job ran and succeeded.
   */
  record Outcome(JobPlanner.Step step, JobState state) {}

  private final Parts parts;
  private final Scheduler scheduler;
  private final JobKeys keys;
  private final JobPlanner planner;
  private final LongConsumer onControlRead;
  private final JobRecordUpdater recordUpdater;
  private final JobExecution.Shared shared;
  private Long reportedDone; // The last future value of the key "done" that was logged.
  private boolean wasPaused;

  /** Creates a runner. The listener gets the revision of each read of the key {@code control}. */
  JobRunner(Parts parts, JobPlanner planner, LongConsumer onControlRead) {
    this.parts = parts;
    this.scheduler = parts.clientContext().scheduler();
    this.keys = parts.keys();
    this.planner = planner;
    this.onControlRead = onControlRead;
    this.recordUpdater = new JobRecordUpdater(scheduler.forCalendar(), keys, planner);
    this.shared = new JobExecution.Shared(parts.clientContext(), keys, planner);
  }

  Future<Outcome> tryOnce(
      Acquisition call,
      Scheduler caller,
      Function<? super JobExecution, ? extends Future<?>> work) {
    DueCheck once = new DueCheck(call, caller, work);
    return once.begin().andThen(ended -> once.releasePermits()).recover(keys::explainDenial);
  }

  private Future<JobState> read() {
    return keys.read().map(this::checked);
  }

  private JobState checked(JobState state) {
    onControlRead.accept(state.revision());
    logPause(state);
    Long done = state.done();
    if (done != null
        && done - scheduler.wallMillis() > JobPlanner.SKEW_MILLIS_MAX
        && !done.equals(reportedDone)) {
      reportedDone = done;
      LOG.warn(
          "job is done until a future time: check the clocks, and correct the key if a clock was ahead key={} done={}",
          keys.doneKey(),
          Instant.ofEpochMilli(done));
    }
    return state;
  }

  private void logPause(JobState state) {
    if (state.isPaused() == wasPaused) {
      return;
    }
    wasPaused = state.isPaused();
    if (wasPaused) {
      Long since = state.pausedAt();
      LOG.info(
          "job is paused job={} since={}",
          keys.name(),
          since == null ? "unknown" : Instant.ofEpochMilli(since));
    } else {
      LOG.info("job is resumed job={}", keys.name());
    }
  }

  private JobPlanner.Step step(JobState state) {
    long now = scheduler.wallMillis();
    JobPlanner.Step step = planner.step(state, now);
    return planner.isScheduled() && step instanceof JobPlanner.Run run && run.retryAt() > now
        ? new JobPlanner.Wait(Math.min(run.retryAt(), run.next()))
        : step;
  }

  /**
   * Checks the job once, and runs it if it is due. Only scheduled jobs need permits, because the
   * application paces its own calls of {@code runIfDue}.
   */
  private final class DueCheck {
    private final Acquisition call;
    private final Scheduler caller;
    private final Function<? super JobExecution, ? extends Future<?>> work;
    private final Permits.Claim startPermit = parts.scheduled().starts().claim();
    private final Permits.Claim runPermit = parts.scheduled().runs().claim();

    DueCheck(
        Acquisition call,
        Scheduler caller,
        Function<? super JobExecution, ? extends Future<?>> work) {
      this.call = call;
      this.caller = caller;
      this.work = work;
    }

    Future<Outcome> begin() {
      return (planner.isScheduled() ? startPermit.acquire(call).compose(none -> read()) : read())
          .compose(this::actOn);
    }

    void releasePermits() {
      startPermit.release();
      runPermit.release();
    }

    private Future<Outcome> actOn(JobState state) {
      try {
        JobPlanner.Step step = step(state);
        if (!(step instanceof JobPlanner.Register)) {
          recordUpdater.noteRegistered();
        }
        switch (step) {
          case JobPlanner.Register _ -> {
            return recordUpdater.register(state).compose(either -> read()).compose(this::actOn);
          }
          case JobPlanner.TooLate late -> {
            return recordUpdater
                .noteTooLate(state, late)
                .map(new Outcome(new JobPlanner.Wait(late.next()), state));
          }
          case JobPlanner.Wait _, JobPlanner.Busy _ -> {
            return recordUpdater.correct(state).map(new Outcome(step, state));
          }
          case JobPlanner.Run _ -> {} // The run starts below, where no failure is the calendar's.
        }
      } catch (RefusedException calendarError) {
        return recordUpdater.reportBroken(state, calendarError);
      }
      if (planner.isScheduled() && !runPermit.tryAcquire()) {
        return recordUpdater
            .noteWaiting(state)
            .compose(
                noted -> {
                  startPermit.release();
                  return runPermit.acquire(call);
                })
            .compose(none -> begin());
      }
      return lockAndRun(state);
    }

    private Future<Outcome> lockAndRun(JobState state) {
      return parts
          .locks()
          .lock(
              keys::lockPrefix,
              HolderLimit.EXCLUSIVE,
              parts.lockOptions(),
              Future.succeededFuture())
          .compose(
              lock -> {
                JobExecution execution = new JobExecution(shared, call, lock);
                return runUnder(execution, START_RETRIES_MAX).eventually(() -> execution.release());
              },
              failure ->
                  ClientErrors.is(failure, ErrorKinds.LOCK_TIMEOUT)
                      ? Future.succeededFuture(new Outcome(new JobPlanner.Busy(), state))
                      : Future.failedFuture(failure));
    }

    /** Rereads the keys under the lock, because another client may have run the job meanwhile. */
    private Future<Outcome> runUnder(JobExecution execution, int retries) {
      return scheduler
          .processName()
          .compose(
              instance ->
                  read().compose(state -> runIfStillDue(execution, state, instance, retries)));
    }

    private Future<Outcome> runIfStillDue(
        JobExecution execution, JobState state, String instance, int retries) {
      Outcome outcome = new Outcome(step(state.withoutLock()), state);
      if (!(outcome.step() instanceof JobPlanner.Run run)) {
        return Future.succeededFuture(outcome);
      }
      return execution
          .recordStart(state, run, instance)
          .compose(
              hasStarted -> {
                if (hasStarted) {
                  startPermit.release();
                  return execution.perform(caller, work).map(outcome);
                }
                // A command or a correction came between the read and the write, or the lock is
                // lost.
                return retries > 0 && !execution.hasEnded()
                    ? runUnder(execution, retries - 1)
                    : Future.failedFuture(ClientErrors.beforeSending(execution.reason(), "job: "));
              });
    }
  }
}
