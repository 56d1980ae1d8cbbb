package io.balsa.client;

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
public interface Job extends JobHandle {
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
}
