package io.balsa.jdk;

import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * Gives a new thread to each run of a routine's work, and interrupts it when the run is cancelled.
 */
final class WorkThread {
  private final Loop loop;
  private Thread thread; // Guarded by this. Null outside of the work.
  private Scope running; // Likewise.
  private boolean isInterrupted; // Guarded by this.

  WorkThread(Loop loop) {
    this.loop = loop;
  }

  /** Must be called on the loop. Runs do not overlap. */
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

  /** Returns what the work has thrown; null for nothing. */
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
