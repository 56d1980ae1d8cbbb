package io.balsa.jdk;

import io.balsa.client.JobOptions;
import io.balsa.client.job.JobPlanner;
import io.balsa.client.job.JobRecord;
import io.balsa.client.scope.PeriodicJob;
import io.balsa.client.spi.InternalClient;
import io.balsa.transaction.SpringTransaction;
import io.vertx.core.Promise;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs work periodically on one application instance at a time, with at most one successful run per
 * period in the whole cluster.
 *
 * <p>A period is <em>done</em> once a run has returned while holding the job's lock. If a run
 * throws, crashes or loses the lock, the period stays open, so the work must be safe to repeat. A
 * period that ends without a success is <em>missed</em>. It is logged and counted, and the next run
 * can catch up from {@link JobRun#lastDone}.
 *
 * <pre>{@code
 * balsa.job("billing", Duration.ofDays(1)).schedule(run -> bill(run.periodStart(), run.fencingToken()));
 * }</pre>
 *
 * <p>Fixed-length periods are counted from midnight on Monday, 5 January 1970, in UTC unless you
 * set a {@link #zone}. Hourly periods therefore start on the hour, daily periods at midnight, and
 * weekly periods on Monday. All instances should use the same period and zone.
 *
 * <p>Each instance computes the current period from its own clock. An instance whose clock is ahead
 * starts a period early. The key {@code balsa/job/NAME/done} stores the start of the last done
 * period. If a wrong clock has written a future time there, the job logs a warning and waits until
 * that time. Correct the key to unblock the job; scheduled jobs notice the change within a minute.
 */
public class Job extends JobHandle {
  private final JobOptions options;
  private final PeriodicJob job;

  Job(Loop loop, InternalClient client, String name, JobOptions options) {
    PeriodicJob job = client.job(name, options);
    super(loop, client, name, job);
    this.options = options;
    this.job = job;
  }

  /** Returns the same job with periods in the local time of this zone. */
  public Job zone(ZoneId zone) {
    return new Job(loop, client, name, new JobOptions(options).setZone(zone.getId()));
  }

  /**
   * Returns the same job with a different TTL for its lock. The default is 10 s.
   *
   * @param ttl how long the job's lock outlives an instance that crashes or pauses; a run may take
   *     longer
   */
  public Job ttl(Duration ttl) {
    return new Job(loop, client, name, new JobOptions(options).setTtlSeconds(Ttl.seconds(ttl)));
  }

  /**
   * Returns the same job with a limit on the attempts per period, counted across all instances. A
   * run counts if it throws, crashes, loses its lock or times out, but not if a shutdown cancels
   * it. With a limit, all instances that schedule the job wait after a failure, for a time that
   * doubles from 1 to 32 s.
   *
   * @throws IllegalArgumentException if the limit is less than 1
   */
  public Job maxAttempts(int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("maxAttempts: found " + limit + ", expected 1 or more");
    }
    return new Job(loop, client, name, new JobOptions(options).setMaxAttempts(limit));
  }

  /**
   * Returns the same job with a limit on the duration of a run. A run that exceeds the limit is
   * {@linkplain Scope#isCancelled cancelled}, but keeps the lock until it has ended.
   *
   * @throws IllegalArgumentException if the limit is less than 1 ms
   */
  public Job timeout(Duration limit) {
    long millis = TimeUnit.MILLISECONDS.convert(limit);
    if (millis < 1) {
      throw new IllegalArgumentException("timeout: found " + limit + ", expected 1 ms or more");
    }
    return new Job(loop, client, name, new JobOptions(options).setTimeoutMillis(millis));
  }

  /**
   * Returns the same job with a limit on how late a run may start, counted from the start of its
   * period. The limit also applies to retries. If no run has succeeded or is in progress by then,
   * the period counts as missed. By default, a run may start until its period ends.
   *
   * <p>A run that you request with {@link #runNow} starts however late it is, and the limit for its
   * retries counts from the request.
   *
   * @throws IllegalArgumentException if the limit is less than 1 s
   */
  public Job startWithin(Duration limit) {
    long millis = TimeUnit.MILLISECONDS.convert(limit);
    if (millis < JobPlanner.START_WITHIN_MILLIS_MIN) {
      throw new IllegalArgumentException("startWithin: found " + limit + ", expected 1 s or more");
    }
    return new Job(loop, client, name, new JobOptions(options).setStartWithinMillis(millis));
  }

  /**
   * Runs the work at the start of each period, unless another instance runs it. If the current
   * period is not done, the first run starts at once. When a run ends without success, another
   * instance can take over. If the work throws, the exception is logged and the work is retried.
   * The delay grows from 1 to 32 s, but ends when the period ends.
   *
   * <p>A run that is interrupted by its {@link #timeout}, a shutdown, a suspension, another
   * thread's close or the loss of its lock is repeated, even if it returns normally, because it may
   * have stopped early.
   *
   * <p>A run is also cancelled and interrupted when it closes its own routine or store, so that
   * should be its last step. A normal return then counts as a success, unless the work has noticed
   * the cancellation through its {@link JobRun}, or has consumed the interrupt.
   *
   * @throws io.balsa.client.RefusedException of the kind {@code conflict} if this store already
   *     schedules a job with this name. To replace a job, close its routine first. Different
   *     sessions, verticle instances and Spring contexts may use the same name
   */
  public Routine schedule(Work<JobRun, ?> work) {
    Objects.requireNonNull(work, "work");
    return new Routine(
        loop,
        client.calls(),
        thread -> job.scheduleClaimed(run -> thread.run(new JobRun(loop, run), work)),
        job::claimName);
  }

  /**
   * Runs the work on this thread, unless the current period is done or another instance is running
   * the job. Use this method with a scheduler of your own, such as Spring's. To have failed runs
   * retried, call it more than once per period.
   *
   * <p>The thread is not interrupted if the lock is lost or the run times out. The calendar of a
   * new job counts from the creation of this object, so create it at start-up.
   *
   * @return whether the work ran
   * @throws E if the work throws it
   * @throws IllegalStateException if a Spring transaction is open on this thread, because it could
   *     be rolled back after the success is recorded. Begin the transaction inside the work
   * @throws io.balsa.client.RefusedException if the cluster is unavailable; the work has not run
   * @throws io.balsa.client.OutcomeUnknownException if the work has returned but may run again,
   *     because the lock was lost or the work noticed a cancellation
   */
  @SuppressWarnings("FutureReturnValueIgnored") // The outcome is joined.
  public <E extends Exception> boolean runIfDue(Work<JobRun, E> work) throws E {
    Objects.requireNonNull(work, "work");
    EventLoops.refuseToBlock();
    if (SpringTransaction.isOpen()) {
      throw new IllegalStateException(
          "job '"
              + name
              + "': runIfDue was called inside a transaction, which could be rolled back after the"
              + " period counts as done; call it outside, and begin the transaction inside the work");
    }
    // Completes with null if no run begins.
    CompletableFuture<JobRun> begun = new CompletableFuture<>();
    Promise<Void> done = Promise.promise();
    CompletableFuture<Boolean> outcome =
        loop.write(
                0,
                () ->
                    job.executeIfDue(
                        run -> {
                          begun.complete(new JobRun(loop, run));
                          return done.future();
                        }))
            .endless()
            .send();
    outcome.whenComplete((ran, failure) -> begun.complete(null));
    JobRun run = Call.join(begun);
    if (run != null) {
      try {
        Scope.run(run, work, /* task= */ null);
      } catch (Throwable failure) {
        // Pass only a message, because an Error that comes out of the loop is treated as a failure
        // of the client itself.
        String message = JobRecord.describe(failure);
        loop.run(() -> done.fail(message));
        Call.join(outcome.exceptionally(same -> false)); // Wait until the lock is released.
        throw failure;
      }
      loop.run(done::complete);
    }
    return Call.join(outcome);
  }
}
