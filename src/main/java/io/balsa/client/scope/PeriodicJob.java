package io.balsa.client.scope;

import io.balsa.client.Change;
import io.balsa.client.ErrorKinds;
import io.balsa.client.Job;
import io.balsa.client.JobInfo;
import io.balsa.client.JobRun;
import io.balsa.client.LockOptions;
import io.balsa.client.Routine;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.balsa.client.job.Agenda;
import io.balsa.client.job.JobKeys;
import io.balsa.client.job.JobState;
import io.balsa.client.lock.HolderLimit;
import io.balsa.client.lock.Locks;
import io.balsa.client.watch.DeletionWatch;
import io.balsa.client.watch.Watches;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets a job's lock when a run is due, and leaves the run to a {@link JobTurn}. Clients do not
 * queue for the lock: they try it when it is free, and else watch it. So only the runner writes.
 */
final class PeriodicJob implements Job {
  private static final Logger LOG = LoggerFactory.getLogger(PeriodicJob.class);
  // The wall clock may jump, and an operator may change the keys.
  private static final long SLEEP_MILLIS_MAX = 50_000;
  private static final long EARLY_MILLIS_MAX = 200;
  private static final long HEAD_START_MILLIS_MAX = 500;

  private final Scopes scopes;
  private final Watches watches;
  private final ClientContext clientContext;
  private final Scheduler scheduler;
  private final Locks locks;
  private final JobKeys keys;
  private final Agenda agenda;
  private final LockOptions options;
  private final JobTurn.Shared shared;
  private final long createdNanos;
  private boolean isRegistered; // It has seen the job in the store.
  private Long reportedDone; // The last future time that the log has named.

  PeriodicJob(
      Scopes scopes,
      Watches watches,
      Locks locks,
      JobKeys keys,
      Agenda agenda,
      LockOptions options) {
    this.scopes = scopes;
    this.watches = watches;
    this.clientContext = watches.channel().context();
    this.scheduler = clientContext.scheduler();
    this.locks = locks;
    this.keys = keys;
    this.agenda = agenda;
    this.options = options;
    this.createdNanos = scheduler.nanos();
    this.shared = new JobTurn.Shared(clientContext, keys, agenda);
  }

  @Override
  public Future<JobInfo> info() {
    return clientContext.call(() -> keys.info().recover(this::explained));
  }

  @Override
  public <T> Future<Boolean> runIfDue(Function<JobRun, Future<T>> work) {
    Scheduler caller = scheduler.ofCaller();
    Runner runner = new Runner(caller, work, false, createdNanos);
    return scopes.once(
        "job=" + keys.name(),
        caller,
        options.getTtlSeconds(),
        call ->
            Future.succeededFuture()
                .compose(none -> awaitNearPeriod())
                .compose(none -> runner.tryOnce(call))
                .map(outcome -> outcome.step() instanceof Agenda.Run)
                .recover(
                    failure ->
                        Future.failedFuture(
                            failure instanceof WorkFailure ? failure.getCause() : failure)));
  }

  /** A trigger that is set for the start of a period may fire a little before it. */
  private Future<Void> awaitNearPeriod() {
    long now = scheduler.wallMillis();
    long next = agenda.next(now);
    return next - now <= EARLY_MILLIS_MAX && next - now <= tenthOfPeriod(next)
        ? scheduler.delay(next - now + 1)
        : Future.succeededFuture();
  }

  private long tenthOfPeriod(long start) {
    return (agenda.next(start) - start) / 10;
  }

  /** By how much a client that has not run last is late for a period of this length. */
  static long headStartMillisMax(long periodMillis) {
    return Math.min(HEAD_START_MILLIS_MAX, periodMillis / 10);
  }

  @Override
  public <T> Routine schedule(Function<JobRun, Future<T>> work) {
    Scheduler caller = clientContext.schedulerOfCaller();
    Runner runner = new Runner(caller, work, true, scheduler.nanos());
    return scopes.repeat("job=" + keys.name(), caller, options.getTtlSeconds(), runner::round);
  }

  private <T> Future<T> explained(Throwable failure) {
    return Future.failedFuture(
        ClientErrors.isDenied(failure) ? ClientErrors.deniedOn(failure, keys.prefix()) : failure);
  }

  private Future<JobState> read() {
    return keys.read(agenda.needsRecord()).map(this::checked);
  }

  private JobState checked(JobState state) {
    Long done = state.done();
    if (done != null
        && done - scheduler.wallMillis() > Agenda.SKEW_MILLIS_MAX
        && !done.equals(reportedDone)) {
      reportedDone = done;
      LOG.warn(
          "job is done until a future time: check the clocks, and delete the key if one was ahead key={} done={}",
          keys.doneKey(),
          Instant.ofEpochMilli(done));
    }
    return state;
  }

  /** Completes when a key of the lock is deleted, the call is cancelled, or a TTL has passed. */
  private Future<Void> awaitRelease(ScopedCall call, long revision) {
    Promise<Void> over = Promise.promise();
    DeletionWatch watch =
        DeletionWatch.following(
            watches,
            keys.lockPrefix(),
            revision + 1,
            event -> {
              if (event.changes().stream().anyMatch(Change::isDelete)) {
                over.tryComplete();
              }
            });
    // If it is refused, the timer remains.
    watch.deleted().onSuccess(compacted -> over.tryComplete());
    long millis = Math.min(SLEEP_MILLIS_MAX, TimeUnit.SECONDS.toMillis(options.getTtlSeconds()));
    return call.pause(scheduler, millis, over).andThen(none -> watch.cancel());
  }

  /** What one try has found, and in which state; a {@code Run} has succeeded. */
  private record Outcome(Agenda.Step step, JobState state) {}

  /** The runs of one piece of work. */
  private final class Runner {
    private final Scheduler caller;
    private final Function<JobRun, ? extends Future<?>> work;
    private final boolean isRoutine;
    private final long sinceNanos; // Where a new calendar starts.
    private Long ownDone; // The last period that it has done itself.

    Runner(
        Scheduler caller,
        Function<JobRun, ? extends Future<?>> work,
        boolean isRoutine,
        long sinceNanos) {
      this.caller = caller;
      this.work = Objects.requireNonNull(work, "work");
      this.isRoutine = isRoutine;
      this.sinceNanos = sinceNanos;
    }

    /** Gives the time until it should be called again. */
    Future<Long> round(ScopedCall call) {
      Promise<Long> sleep = Promise.promise();
      standBy(call, sleep);
      return sleep.future();
    }

    private void standBy(ScopedCall call, Promise<Long> sleep) {
      tryOnce(call)
          .onComplete(
              outcome -> {
                if (outcome.step() instanceof Agenda.Busy && call.cancellation() == null) {
                  awaitRelease(call, outcome.state().revision())
                      .onComplete(
                          none -> {
                            if (call.cancellation() == null) {
                              standBy(call, sleep);
                            } else {
                              sleep.complete(1L);
                            }
                          });
                } else {
                  Future.succeededFuture(outcome).map(this::sleepMillis).onComplete(sleep);
                }
              },
              sleep::fail);
    }

    private long sleepMillis(Outcome outcome) {
      long until = 0;
      if (outcome.step() instanceof Agenda.Run run) {
        ownDone = run.start();
        until = run.end();
      } else if (outcome.step() instanceof Agenda.Wait wait) {
        until = wait.until();
      }
      long millis = until - scheduler.wallMillis();
      if (millis <= 0 || millis >= SLEEP_MILLIS_MAX) {
        return millis <= 0 ? 1 : SLEEP_MILLIS_MAX;
      }
      boolean hasRunLast =
          outcome.step() instanceof Agenda.Run
              || (ownDone != null && ownDone.equals(outcome.state().done()));
      return hasRunLast ? millis : millis + headStartMillis(until);
    }

    /** The last runner tries first, so that the others find the lock taken and send no write. */
    private long headStartMillis(long start) {
      long most = headStartMillisMax(agenda.next(start) - start);
      return most / 5 + scheduler.random().nextLong(most - most / 5 + 1);
    }

    Future<Outcome> tryOnce(ScopedCall call) {
      return read().compose(state -> follow(call, state)).recover(PeriodicJob.this::explained);
    }

    private Future<Outcome> follow(ScopedCall call, JobState state) {
      Agenda.Step step = step(state);
      if (step instanceof Agenda.Register) {
        // The cluster may have been unavailable at the first time, or the first trigger late.
        long age = isRegistered ? 0 : TimeUnit.NANOSECONDS.toMillis(scheduler.nanos() - sinceNanos);
        return keys.replace(state, agenda.registered(state, scheduler.wallMillis() - age))
            .recover(failure -> Future.failedFuture(ClientErrors.beforeSending(failure, "job: ")))
            .compose(either -> read())
            .compose(registered -> follow(call, registered));
      }
      isRegistered = true;
      if (!(step instanceof Agenda.Run)) {
        return Future.succeededFuture(new Outcome(step, state));
      }
      return locks
          .lock(keys::lockPrefix, HolderLimit.EXCLUSIVE, options, Future.succeededFuture())
          .compose(
              lock -> {
                JobTurn turn = new JobTurn(shared, call, lock);
                return runUnder(turn).eventually(() -> turn.release());
              },
              failure ->
                  ClientErrors.is(failure, ErrorKinds.LOCK_TIMEOUT)
                      ? Future.succeededFuture(new Outcome(new Agenda.Busy(), state))
                      : Future.failedFuture(failure));
    }

    private Agenda.Step step(JobState state) {
      long now = scheduler.wallMillis();
      Agenda.Step step = agenda.step(state, now);
      return isRoutine && step instanceof Agenda.Run run && run.retryAt() > now
          ? new Agenda.Wait(Math.min(run.retryAt(), run.end()))
          : step;
    }

    /** Another client may have run since the keys were read. */
    private Future<Outcome> runUnder(JobTurn turn) {
      return scheduler
          .processName()
          .compose(
              instance ->
                  read()
                      .compose(
                          state -> {
                            Outcome outcome = new Outcome(step(state.unlocked()), state);
                            return outcome.step() instanceof Agenda.Run run
                                ? turn.attempt(state, run, instance, isRoutine, caller, work)
                                    .map(outcome)
                                : Future.succeededFuture(outcome);
                          }));
    }
  }
}
