package io.balsa.client;

import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.codegen.annotations.Nullable;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;

/**
 * Reads the status of a job, and sends commands to the clients that run it. A handle knows only the
 * job's name; to run the work, you need a {@link Job}.
 */
@VertxGen
public interface JobHandle {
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
   * job. An instance that schedules the job then runs it; this method does not wait for that.
   *
   * <p>The request is refused as {@code conflict} if the job is paused, or if its current period is
   * done. A handle without a schedule also refuses it, as {@code key-not-found}, if neither the
   * store nor this client knows the job.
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
