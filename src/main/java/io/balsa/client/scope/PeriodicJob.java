package io.balsa.client.scope;

import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.ErrorKinds;
import io.balsa.client.GetOptions;
import io.balsa.client.Job;
import io.balsa.client.JobRun;
import io.balsa.client.KeyValue;
import io.balsa.client.LockOptions;
import io.balsa.client.Operation;
import io.balsa.client.Routine;
import io.balsa.client.Txn;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.balsa.client.link.Channel;
import io.balsa.client.link.Effect;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.lock.HolderLimit;
import io.balsa.client.lock.Locks;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Objects;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A job as a lock and a key, which has the start of the last period that is done. The key is read
 * under the lock, and written on the condition that the lock is still held.
 */
final class PeriodicJob implements Job {
  private static final Logger LOG = LoggerFactory.getLogger(PeriodicJob.class);
  private static final long SLEEP_MILLIS_MAX = 60_000; // The wall clock may jump.
  private static final long EARLY_MILLIS_MAX = 200;
  private static final long SKEW_MILLIS_MAX = 60_000; // Beyond it, a clock is reported as wrong.

  private final Scopes scopes;
  private final Channel channel;
  private final ClientContext clientContext;
  private final Scheduler scheduler;
  private final Locks locks;
  private final String name;
  private final String lockPrefix;
  private final String doneKey;
  private final Periods periods;
  private final LockOptions options;

  private static final class Run extends HeldScope implements JobRun {
    private final long periodStartMillis;

    Run(ClientContext clientContext, ScopedCall call, BalsaLock lock, long periodStartMillis) {
      super(clientContext, call, lock);
      this.periodStartMillis = periodStartMillis;
    }

    @Override
    public long periodStartMillis() {
      return periodStartMillis;
    }
  }

  PeriodicJob(
      Scopes scopes,
      Channel channel,
      Locks locks,
      String name,
      String prefix,
      Periods periods,
      LockOptions options) {
    this.scopes = scopes;
    this.channel = channel;
    this.clientContext = channel.context();
    this.scheduler = channel.scheduler();
    this.locks = locks;
    this.name = name;
    this.lockPrefix = prefix + "lock/";
    this.doneKey = prefix + "done";
    this.periods = periods;
    this.options = options;
  }

  @Override
  public <T> Future<Boolean> runIfDue(Function<JobRun, Future<T>> work) {
    Scheduler caller = scheduler.ofCaller();
    Attempt attempt = new Attempt(caller, work);
    return scopes.once(
        "job=" + name,
        caller,
        options.getTtlSeconds(),
        call ->
            awaitNearPeriod()
                .compose(none -> attempt.run(call, Future.succeededFuture()))
                .recover(PeriodicJob::outcomeOfTrigger));
  }

  private static Future<Boolean> outcomeOfTrigger(Throwable failure) {
    if (ClientErrors.is(failure, ErrorKinds.LOCK_TIMEOUT)) {
      return Future.succeededFuture(false);
    }
    return Future.failedFuture(failure instanceof WorkFailure ? failure.getCause() : failure);
  }

  /** A trigger that is set for the start of a period may fire a little before it. */
  private Future<Void> awaitNearPeriod() {
    long millis = periods.remaining(scheduler.wallMillis());
    return millis <= Math.min(EARLY_MILLIS_MAX, periods.lengthMillis() / 10)
        ? scheduler.delay(millis + 1)
        : Future.succeededFuture();
  }

  @Override
  public <T> Routine schedule(Function<JobRun, Future<T>> work) {
    Scheduler caller = clientContext.schedulerOfCaller();
    Attempt attempt = new Attempt(caller, work);
    return scopes.repeat("job=" + name, caller, options.getTtlSeconds(), attempt::runOncePerPeriod);
  }

  private long period() {
    return periods.startOf(scheduler.wallMillis());
  }

  private Future<Boolean> isDone(long period) {
    return channel
        .send(LinkCalls.get(Buffer.buffer(doneKey), new GetOptions()))
        .map(record -> record != null && startIn(record) >= period);
  }

  private long startIn(KeyValue record) {
    Instant start;
    try {
      start = Instant.parse(record.text().strip());
    } catch (DateTimeParseException e) {
      throw ClientErrors.invalid(
          doneKey
              + ": expected an instant such as 2030-01-31T00:00:00Z; correct or delete the key");
    }
    if (start.toEpochMilli() - scheduler.wallMillis() > SKEW_MILLIS_MAX) {
      LOG.warn(
          "job is done until a future time: check the clocks, and delete the key if one was ahead key={} done={}",
          doneKey,
          start);
    }
    return start.toEpochMilli();
  }

  /** The runs of one piece of work. */
  private final class Attempt {
    private final Scheduler caller;
    private final Function<JobRun, ? extends Future<?>> work;
    private long tried = Long.MIN_VALUE; // The period that the last run was for.
    private long done = Long.MIN_VALUE; // The last period that is known to be done.

    Attempt(Scheduler caller, Function<JobRun, ? extends Future<?>> work) {
      this.caller = caller;
      this.work = Objects.requireNonNull(work, "work");
    }

    /** Gives the time until it should be called again. */
    Future<Long> runOncePerPeriod(ScopedCall call) {
      Future<?> ran =
          period() == done
              ? Future.succeededFuture()
              : run(call, call.cancelled()).onSuccess(either -> done = tried);
      return ran.map(
          none ->
              period() == done
                  ? Math.min(SLEEP_MILLIS_MAX, periods.remaining(scheduler.wallMillis()))
                  : 1);
    }

    /**
     * Gives false if the period is done.
     *
     * @param stopWaiting as the {@code stop} of a lock
     */
    Future<Boolean> run(ScopedCall call, Future<?> stopWaiting) {
      tried = period();
      return isDone(tried)
          .compose(
              isDone ->
                  isDone
                      ? Future.succeededFuture(false)
                      : locks
                          .lock(() -> lockPrefix, HolderLimit.EXCLUSIVE, options, stopWaiting)
                          .map(lock -> new Run(clientContext, call, lock, period()))
                          .compose(run -> runUnder(run).eventually(() -> run.release())));
    }

    private Future<Boolean> runUnder(Run run) {
      tried = run.periodStartMillis();
      return isDone(tried)
          .compose(
              isDone -> {
                if (isDone) {
                  return Future.succeededFuture(false);
                }
                return run.run(caller, () -> work.apply(run).<Void>mapEmpty())
                    .compose(
                        none -> record(run),
                        failure -> Future.failedFuture(withCause(failure, run)));
              });
    }

    /** A run that returns after it has learnt of its cancellation leaves its period open. */
    private Throwable withCause(Throwable failure, Run run) {
      return failure instanceof WorkFailure && failure.getCause() == null
          ? WorkFailure.cancelled(ClientErrors.notRecorded(name, run.loss()))
          : failure;
    }

    private Future<Boolean> record(Run run) {
      String start = Instant.ofEpochMilli(run.periodStartMillis()).toString();
      Txn txn = new Txn().when(run.held()).then(Operation.put(doneKey, start));
      return clientContext
          .retry(
              () -> channel.sendPlain(LinkCalls.txn(txn).as(Effect.LEASE)), () -> !run.hasEnded())
          .transform(
              written -> {
                if (written.succeeded() && written.result().succeeded()) {
                  return Future.succeededFuture(true);
                }
                BalsaException why =
                    written.cause() instanceof BalsaException known && !run.hasEnded()
                        ? known
                        : run.loss();
                return Future.failedFuture(ClientErrors.notRecorded(name, why));
              });
    }
  }
}
