package io.balsa.client;

import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.codegen.annotations.Nullable;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import java.util.function.Function;

/**
 * Runs work periodically on one client at a time, with at most one successful run per period in the
 * whole cluster. The schedule in {@link JobOptions} divides time into periods, such as hours or
 * days. A client holds the job's distributed lock while it runs the work.
 *
 * <p>A period is <em>done</em> once a run has succeeded while holding the lock. If a run fails,
 * crashes or loses the lock, the work can run again for the same period, so it must be safe to
 * repeat.
 *
 * <p>A run can be asked to stop through its {@link JobRun}, for example when the client is closing.
 * Work that has noticed this request may have stopped early. Its period is therefore not done, even
 * if the work reports success.
 *
 * <p>A period that ends without a success is <em>missed</em>. It is logged and counted. The next
 * run can catch up, because {@link JobRun#lastDoneMillis} tells it which period was done last.
 *
 * <p>Each client computes the current period from its own clock, so a client whose clock is ahead
 * starts a period early. After a success, it stores the period's start in the key {@code
 * balsa/job/NAME/done}. If a wrong clock has written a future time there, the job logs a warning
 * and waits until that time. Correct the key to unblock the job; scheduled jobs notice the change
 * within a minute.
 *
 * <p>The work is called on the caller's Vert.x context. If it throws, that counts as a failed
 * future. {@link Scope} explains how work should stop, and where blocking steps belong.
 */
@VertxGen
public interface Job {
  /**
   * Runs the work now, unless the current period is done or another client is running the job. Use
   * this method with a scheduler of your own.
   *
   * <p>The result is whether the work ran. If the work fails, the future fails with the same cause.
   * It fails with a {@link RefusedException} if the cluster was unavailable before the work began.
   * It fails with an {@link OutcomeUnknownException} if the work succeeded but may run again,
   * because the lock was lost or the work noticed a cancellation.
   */
  <T> Future<Boolean> runIfDue(Function<JobRun, Future<T>> work);

  /**
   * Runs the work at the start of each period, unless another client runs it. If the current period
   * is not done, the first run starts at once. When a run ends without success, another client can
   * take over. A failed run is logged and retried. The delay grows from 1 to 32 s, but ends when
   * the period ends.
   *
   * @throws RefusedException of the kind {@code conflict} if the calling verticle instance, or
   *     outside a verticle this client, already schedules a job with this name. To replace a job,
   *     close its routine first
   */
  <T> Routine schedule(Function<JobRun, Future<T>> work);

  /**
   * Reads the job's status from the store, which covers the runs of all clients.
   *
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<JobInfo> info() {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement info()");
  }

  /**
   * Makes the current period due and resets its attempt count, or starts the first period of a new
   * job. An instance that schedules the job then runs it; this method does not wait for that. Only
   * the job's name matters here, not its schedule.
   *
   * <p>The request is refused as {@code conflict} if the job is paused, or if its current period is
   * done.
   *
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  default Future<Void> runNow() {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement runNow()");
  }

  /**
   * Works like {@link #runNow}, but also repeats a period that is done. The repeated run sees the
   * same period and the same last done period as the original run. The request is refused as {@code
   * conflict} while a run is in progress, or if the store has not recorded that last done period.
   *
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  default Future<Void> runAgain() {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not implement runAgain()");
  }

  /**
   * Works like {@link #runAgain()}, but sets the run's {@link JobRun#lastDoneMillis} to the given
   * time.
   *
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  default Future<Void> runAgain(long lastDoneMillis) {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not implement runAgain()");
  }

  /**
   * Pauses the job on all instances. No further run begins, and the job raises no warning. A run in
   * progress continues.
   *
   * <p>You can pause a job before its first deployment. Because that looks like a misspelt name, a
   * command for a job that no instance has scheduled logs a warning.
   *
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  default Future<Void> pause() {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement pause()");
  }

  /**
   * Ends a pause. The current period then runs unless it is done. Periods that ended during the
   * pause are skipped, and do not count as missed.
   *
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  default Future<Void> resume() {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement resume()");
  }

  /**
   * Reads whether the job is paused; see {@link #pause}.
   *
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  default Future<Boolean> isPaused() {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not implement isPaused()");
  }

  /**
   * Reads when the current pause began, in milliseconds since the epoch. The result is null if the
   * job is not paused, or if the stored pause has no time.
   *
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  default Future<@Nullable Long> pausedAtMillis() {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not implement pausedAtMillis()");
  }
}
