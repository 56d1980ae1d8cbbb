package io.balsa.client.recipe;

import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Holds one caller's update of a typed value while an {@link UpdateBatcher} performs it: the
 * function, its latest outcome, and the deadline. This class is confined to the client's scheduler.
 */
final class ValueUpdate<T> implements Batcher.Call {
  private record Result<V>(V value, Buffer json) {}

  private final ValueFormat<T> format;
  private final Function<T, T> change;
  private final Executor executor;
  private final Scheduler scheduler;
  private final long sinceNanos;
  private final Deadline deadline; // Until the write is sent, which has its own.
  private final Promise<T> promise = Promise.promise();
  private Scheduler.Pending timer = Scheduler.Pending.NONE;
  private Future<Result<T>> latest; // Counts only if its batch is written.
  private boolean isRunning;
  private long longestRunMillis;

  ValueUpdate(
      ValueUpdates updates, ValueFormat<T> format, Function<T, T> change, Executor executor) {
    this.format = format;
    this.change = change;
    this.executor = executor;
    this.scheduler = updates.channel.scheduler();
    this.sinceNanos = scheduler.nanos();
    this.deadline = Deadline.in(updates.session.timeoutMillis(), scheduler);
    promise.future().onComplete(_ -> stopTimer());
    startTimer();
  }

  @Override
  public long sinceNanos() {
    return sinceNanos;
  }

  @Override
  public Deadline deadline() {
    return deadline;
  }

  @Override
  public Promise<T> promise() {
    return promise;
  }

  @Override
  public RefusedException tooLate() {
    long millis = TimeUnit.NANOSECONDS.toMillis(scheduler.nanos() - sinceNanos);
    String problem = format.key() + " was not updated within " + millis + " ms: ";
    return isRunning
        ? ClientErrors.timeout(problem + "the function has not returned")
        : ClientErrors.lockTimeout(problem + "the update did not get its turn");
  }

  /** Refuses the update at its deadline. The timer must not run while the update may be written. */
  void startTimer() {
    timer = scheduler.after(deadline.remainingMillis(), () -> promise.tryFail(tooLate()));
  }

  void stopTimer() {
    timer.cancel();
  }

  boolean isOver() {
    return promise.future().isComplete() || deadline.hasPassed();
  }

  long longestRunMillis() {
    return longestRunMillis;
  }

  /**
   * Runs the function on its executor. The result is the new JSON, or the given JSON if the
   * function has failed. Null stands for a missing key.
   */
  Future<Buffer> apply(Buffer json) {
    Promise<Result<T>> run = Promise.promise();
    long startNanos = scheduler.nanos();
    isRunning = true;
    try {
      executor.execute(
          () -> {
            Future<Result<T>> result = Future.succeededFuture(json).map(this::edit);
            scheduler.later(() -> run.handle(result));
          });
    } catch (RejectedExecutionException callerHasEnded) {
      scheduler.later(() -> run.fail(callerHasEnded));
    }
    return run.future()
        .transform(
            result -> {
              long millis = TimeUnit.NANOSECONDS.toMillis(scheduler.nanos() - startNanos);
              longestRunMillis = Math.max(longestRunMillis, millis);
              isRunning = false;
              latest = run.future();
              return Future.succeededFuture(result.succeeded() ? result.result().json() : json);
            });
  }

  private Result<T> edit(Buffer json) {
    ValueFormat<T>.Edit edit = format.new Edit(json);
    T after = change.apply(edit.before());
    return new Result<>(after, edit.encode(after));
  }

  /** Passes the latest outcome of the function to the caller. */
  void report() {
    latest.map(Result::value).onComplete(promise);
  }
}
