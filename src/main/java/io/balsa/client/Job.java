package io.balsa.client;

import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import java.util.function.Function;

/**
 * A job that succeeds at most once per period in the whole cluster, and runs on one client at a
 * time. A period is done once a run has succeeded while it held the job's lock. A run that fails,
 * crashes or loses the lock leaves its period open, so the work must be safe to repeat. So does one
 * that succeeds after its {@link JobRun} has told it of a cancellation. A period that ends without
 * a success is missed: it is logged and counted, and the next run can catch up from {@link
 * JobRun#lastDoneMillis}.
 *
 * <p>Each client finds the period by its own clock; see {@link JobOptions}. A clock that is ahead
 * starts a period early. The start of the last period that is done is in the key {@code
 * balsa/job/NAME/done}: if a wrong clock has put it into the future, the job waits until then and
 * logs a warning. Delete the key to go on; routines notice that within a minute.
 *
 * <p>The work is called on the caller's context. If it throws, that counts as a failed future.
 */
@VertxGen
public interface Job {
  /**
   * Runs the work now, unless the current period is done or another client is running the job. This
   * suits a scheduler of your own.
   *
   * <p>The result is whether the work ran. The future fails as the work did; with a {@link
   * RefusedException} if the cluster was unavailable before it; and with an {@link
   * OutcomeUnknownException} if it succeeded but may run again, because the lock was lost or the
   * work knew that it was cancelled.
   */
  <T> Future<Boolean> runIfDue(Function<JobRun, Future<T>> work);

  /**
   * Runs the work at the start of each period, and at once if the current one is open, unless
   * another client does. A client takes over from one whose run ends without success. Failures are
   * logged, and repeated after a delay that grows from 1 to 32 s, or ends with the period.
   */
  <T> Routine schedule(Function<JobRun, Future<T>> work);

  /**
   * Reads what the store knows of the job, whichever clients have run it.
   *
   * @throws UnsupportedOperationException if a third-party implementation does not override it
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<JobInfo> info() {
    throw new UnsupportedOperationException(getClass().getName() + " does not implement info()");
  }
}
