package io.balsa.jdk;

import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * Runs the blocking work of a {@link Routine}, such as a scheduled job, on a new thread for each
 * run. It interrupts that thread when the run is cancelled.
 */
final class WorkThread {
  private final Loop loop;
  private Thread thread; // Guarded by this. Null between runs.
  private Scope running; // Guarded by this. Null between runs.
  private boolean isInterrupted; // Guarded by this.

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
    enter(Thread.currentThread(), scope);
    scope.onCancellation(() -> interrupt(scope));
    try {
      Scope.run(scope, work);
      return null;
    } catch (Throwable e) {
      return e;
    } finally {
      leave();
    }
  }

  private synchronized void leave() {
    boolean isPending = Thread.interrupted();
    if (isInterrupted && !isPending) {
      running.noteInterrupt();
    }
    enter(null, null);
  }

  private synchronized void enter(Thread current, Scope scope) {
    thread = current;
    running = scope;
    isInterrupted = false;
  }

  private synchronized void interrupt(Scope cancelled) {
    if (cancelled.equals(running)) {
      thread.interrupt();
      isInterrupted = true;
    }
  }

  synchronized boolean isCurrent() {
    return Thread.currentThread().equals(thread);
  }
}
