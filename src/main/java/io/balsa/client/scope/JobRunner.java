package io.balsa.client.scope;

import io.balsa.client.ErrorKinds;
import io.balsa.client.JobRun;
import io.balsa.client.LockOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.balsa.client.job.Agenda;
import io.balsa.client.job.JobKeys;
import io.balsa.client.job.JobState;
import io.balsa.client.lock.HolderLimit;
import io.balsa.client.lock.Locks;
import io.balsa.client.watch.Watches;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a job's lock if a run is due, and leaves the run to a {@link JobTurn}. Clients do not queue
 * for the lock: they try it only when it is free, so normally only one client writes. Confined to
 * the client's scheduler.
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

  /** What one try has found, and in which state. A {@code Run} has succeeded. */
  record Outcome(Agenda.Step step, JobState state) {}

  private final Parts parts;
  private final Scheduler scheduler;
  private final JobKeys keys;
  private final Agenda agenda;
  private final LongConsumer onControlRead;
  private final RecordUpkeep upkeep;
  private final JobTurn.Shared shared;
  private Long reportedDone; // The last future time that the log has named.

  /** The listener gets the revision of each read that has included the key {@code control}. */
  JobRunner(Parts parts, Agenda agenda, LongConsumer onControlRead) {
    this.parts = parts;
    this.scheduler = parts.clientContext().scheduler();
    this.keys = parts.keys();
    this.agenda = agenda;
    this.onControlRead = onControlRead;
    this.upkeep = new RecordUpkeep(scheduler, keys, agenda);
    this.shared = new JobTurn.Shared(parts.clientContext(), keys, agenda);
  }

  Future<Outcome> tryOnce(
      ScopedCall call, Scheduler caller, Function<JobRun, ? extends Future<?>> work) {
    Try once = new Try(call, caller, work);
    return once.begin().andThen(ended -> once.releasePermits()).recover(keys::explained);
  }

  private Future<JobState> read() {
    return keys.read(agenda.needsRecord()).map(this::checked);
  }

  private JobState checked(JobState state) {
    if (keys.readsControl()) {
      onControlRead.accept(state.revision());
    }
    Long done = state.done();
    if (done != null
        && done - scheduler.wallMillis() > Agenda.SKEW_MILLIS_MAX
        && !done.equals(reportedDone)) {
      reportedDone = done;
      LOG.warn(
          "job is done until a future time: check the clocks, and correct the key if one was ahead key={} done={}",
          keys.doneKey(),
          Instant.ofEpochMilli(done));
    }
    return state;
  }

  private Agenda.Step step(JobState state) {
    long now = scheduler.wallMillis();
    Agenda.Step step = agenda.step(state, now);
    return agenda.isScheduled() && step instanceof Agenda.Run run && run.retryAt() > now
        ? new Agenda.Wait(Math.min(run.retryAt(), run.next()))
        : step;
  }

  /**
   * One try to run the job. Only routines need permits, because the application paces its own calls
   * of {@code runIfDue}.
   */
  private final class Try {
    private final ScopedCall call;
    private final Scheduler caller;
    private final Function<JobRun, ? extends Future<?>> work;
    private final Permits.Claim startPermit = parts.scheduled().starts().claim();
    private final Permits.Claim runPermit = parts.scheduled().runs().claim();

    Try(ScopedCall call, Scheduler caller, Function<JobRun, ? extends Future<?>> work) {
      this.call = call;
      this.caller = caller;
      this.work = work;
    }

    Future<Outcome> begin() {
      return (agenda.isScheduled() ? startPermit.acquire(call).compose(none -> read()) : read())
          .compose(this::follow);
    }

    void releasePermits() {
      startPermit.release();
      runPermit.release();
    }

    private Future<Outcome> follow(JobState state) {
      try {
        Agenda.Step step = step(state);
        if (step instanceof Agenda.Register) {
          return upkeep.register(state).compose(either -> read()).compose(this::follow);
        }
        upkeep.noteRegistered();
        if (!(step instanceof Agenda.Run)) {
          return upkeep.correct(state).map(new Outcome(step, state));
        }
      } catch (RefusedException ofCalendar) {
        return upkeep.reportBroken(state, ofCalendar);
      }
      if (agenda.isScheduled() && !runPermit.tryAcquire()) {
        startPermit.release();
        return runPermit.acquire(call).compose(none -> begin());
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
                JobTurn turn = new JobTurn(shared, call, lock);
                return runUnder(turn, START_RETRIES_MAX).eventually(() -> turn.release());
              },
              failure ->
                  ClientErrors.is(failure, ErrorKinds.LOCK_TIMEOUT)
                      ? Future.succeededFuture(new Outcome(new Agenda.Busy(), state))
                      : Future.failedFuture(failure));
    }

    /** Another client may have run since the keys were read. */
    private Future<Outcome> runUnder(JobTurn turn, int retries) {
      return scheduler
          .processName()
          .compose(
              instance -> read().compose(state -> runIfStillDue(turn, state, instance, retries)));
    }

    private Future<Outcome> runIfStillDue(
        JobTurn turn, JobState state, String instance, int retries) {
      Outcome outcome = new Outcome(step(state.unlocked()), state);
      if (!(outcome.step() instanceof Agenda.Run run)) {
        return Future.succeededFuture(outcome);
      }
      return turn.recordStart(state, run, instance)
          .compose(
              hasStarted -> {
                if (hasStarted) {
                  startPermit.release();
                  return turn.perform(caller, work).map(outcome);
                }
                // A command or a correction came between the read and the write, or the lock is
                // lost.
                return retries > 0 && !turn.hasEnded()
                    ? runUnder(turn, retries - 1)
                    : Future.failedFuture(ClientErrors.beforeSending(turn.loss(), "job: "));
              });
    }
  }
}
