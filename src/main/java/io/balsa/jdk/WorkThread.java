package io.balsa.jdk;

import io.balsa.watchdog.InterruptibleTask;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs the blocking work of a {@link Routine}, such as a scheduled job, on a new thread for each
 * run. It interrupts that thread when the run is cancelled.
 */
final class WorkThread {
  private final Loop loop;
  // The runs in progress, by their threads. Only a routine of partitions has several.
  private final Map<Thread, Scope> running = new ConcurrentHashMap<>();

  WorkThread(Loop loop) {
    this.loop = loop;
  }

  /** Starts one run. Must be called on the event loop. */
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
    Thread thread = Thread.currentThread();
    running.put(thread, scope);
    scope.onCancellation(
        () -> {
          // A scope is also cancelled when its work has ended.
          if (scope.equals(running.get(thread))) {
            task.interrupt(loop.threads()::deliver);
          }
        });
    try {
      Scope.run(scope, work, task);
      return null;
    } catch (Throwable e) {
      return e;
    } finally {
      running.remove(thread);
    }
  }

  /** Notes that the current thread closes the routine, which matters if it runs the work. */
  void noteClose() {
    Scope scope = running.get(Thread.currentThread());
    if (scope != null) {
      scope.noteClose();
    }
  }

  boolean isCurrent() {
    return running.containsKey(Thread.currentThread());
  }
}
