package io.balsa.jdk;

import io.balsa.watchdog.InterruptibleTask;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * Runs the blocking work of a {@link Routine}, such as a scheduled job, on a new thread for each
 * run. It interrupts that thread when the run is cancelled.
 */
final class WorkThread {
  private final Loop loop;
  private volatile InterruptibleTask running; // Null between runs.
  private volatile Scope runningScope; // Null between runs.

  WorkThread(Loop loop) {
    this.loop = loop;
  }

  /** Starts one run. Must be called on the event loop, and runs must not overlap. */
  <S extends Scope> Future<Void> run(S scope, Work<S, ?> work) {
    Promise<Void> done = Promise.promise();
    loop.threads()
        .work(
            () -> {
              Throwable failure = execute(scope, work);
              loop.run(() -> done.complete(null, failure));
            });
    return done.future();
  }

  /** Runs the work, and returns its exception, or null if it returned normally. */
  private <S extends Scope> Throwable execute(S scope, Work<S, ?> work) {
    InterruptibleTask task = InterruptibleTask.begin();
    running = task;
    runningScope = scope;
    scope.runsAs(task);
    scope.onCancellation(
        () -> {
          if (task.equals(running)) { // A scope is also cancelled when its work has ended.
            task.interrupt(loop.threads()::deliver);
          }
        });
    try {
      Scope.run(scope, work);
      return null;
    } catch (Throwable e) {
      return e;
    } finally {
      running = null;
      runningScope = null;
      boolean isPending = task.end();
      if (task.wasInterrupted()) {
        scope.noteInterrupt(/* isConsumed= */ !isPending);
      }
    }
  }

  /** Notes that the current thread closes the routine, which matters if it runs the work. */
  void noteClose() {
    Scope scope = runningScope;
    if (scope != null) {
      scope.noteClose();
    }
  }

  boolean isCurrent() {
    InterruptibleTask task = running;
    return task != null && task.isOnCurrentThread();
  }
}
