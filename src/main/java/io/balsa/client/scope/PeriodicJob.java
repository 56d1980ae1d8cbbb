package io.balsa.client.scope;

import io.balsa.client.BalsaException;
import io.balsa.client.Condition;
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
import io.balsa.client.core.Expiring;
import io.balsa.client.core.Scheduler;
import io.balsa.client.link.Channel;
import io.balsa.client.link.Effect;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.lock.HolderLimit;
import io.balsa.client.lock.Locks;
import io.vertx.core.Future;
import io.vertx.core.Promise;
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

  private record Run(HeldScope scope, long periodStartMillis) implements JobRun, Expiring {
    @Override
    public long remainingMillis() {
      return scope.remainingMillis();
    }

    @Override
    public BalsaException expiry() {
      return scope.expiry();
    }

    @Override
    public long fencingToken() {
      return scope.fencingToken();
    }

    @Override
    public Condition held() {
      return scope.held();
    }

    @Override
    public Future<Void> cancelled() {
      return scope.cancelled();
    }

    @Override
    public boolean isCancelled() {
      return scope.isCancelled();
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
    Attempt attempt = new Attempt(scheduler.ofCaller(), work);
    return clientContext.call(
        () ->
            awaitNearPeriod()
                .compose(none -> attempt.run(Future.succeededFuture(), Promise.promise().future()))
                .recover(
                    failure ->
                        failure instanceof Rounds.WorkFailure
                            ? Future.failedFuture(failure.getCause())
                            : ClientErrors.is(failure, ErrorKinds.LOCK_TIMEOUT)
                                ? Future.succeededFuture(false)
                                : Future.failedFuture(failure)));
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
    return scopes.repeat("job=" + name, caller, attempt::runOncePerPeriod);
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
    Future<Long> runOncePerPeriod(Future<?> stop) {
      Future<?> ran =
          period() == done
              ? Future.succeededFuture()
              : run(stop, stop).onSuccess(either -> done = tried);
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
    Future<Boolean> run(Future<?> stopWaiting, Future<?> cancel) {
      tried = period();
      return isDone(tried)
          .compose(
              isDone ->
                  isDone
                      ? Future.succeededFuture(false)
                      : locks
                          .lock(() -> lockPrefix, HolderLimit.EXCLUSIVE, options, stopWaiting)
                          .map(lock -> HeldScope.of(clientContext, lock).cancelAt(cancel))
                          .compose(scope -> runUnder(scope).eventually(() -> scope.release())));
    }

    private Future<Boolean> runUnder(HeldScope scope) {
      tried = period();
      Run run = new Run(scope, tried);
      return isDone(tried)
          .compose(
              isDone -> {
                if (isDone) {
                  return Future.succeededFuture(false);
                }
                return scope
                    .call(caller, () -> work.apply(run).<Void>mapEmpty())
                    .recover(failure -> Future.failedFuture(new Rounds.WorkFailure(failure)))
                    .compose(none -> record(run));
              });
    }

    private Future<Boolean> record(Run run) {
      String start = Instant.ofEpochMilli(run.periodStartMillis()).toString();
      Txn txn = new Txn().when(run.held()).then(Operation.put(doneKey, start));
      return clientContext
          .retry(
              () -> channel.sendPlain(LinkCalls.txn(txn).as(Effect.LEASE)),
              () -> !run.scope().hasEnded())
          .transform(
              written -> {
                if (written.succeeded() && written.result().succeeded()) {
                  return Future.succeededFuture(true);
                }
                BalsaException why =
                    written.cause() instanceof BalsaException known && !run.scope().hasEnded()
                        ? known
                        : run.scope().loss();
                return Future.failedFuture(ClientErrors.notRecorded(name, why));
              });
    }
  }
}
