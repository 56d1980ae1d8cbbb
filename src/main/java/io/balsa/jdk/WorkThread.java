package io.balsa.jdk;

import io.balsa.client.scope.Shutdown;
import io.balsa.watchdog.InterruptibleTask;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Runs the blocking work of a {@link Routine}, such as a scheduled job, on a new thread for each
 * run. It interrupts that thread when the run is cancelled.
 */
final class WorkThread {
  private final Loop loop;
  // The runs in progress, by their threads. Only a routine of partitions has several.
  private final Map<Thread, Scope> running = new ConcurrentHashMap<>();
  private final Set<Thread> shuttingDown = ConcurrentHashMap.newKeySet(); // See noteShutdown.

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
    Runnable interrupt =
        () -> {
          // A scope is also cancelled when its work has ended.
          if (scope.equals(running.get(thread))) {
            task.interrupt(loop.threads()::deliver);
          }
        };
    scope.onCancellation(
        () -> {
          if (shuttingDown.contains(thread) && scope.acquisition().state().isClosedByWork()) {
            loop.run(() -> interruptWhenOverdue(scope, interrupt));
          } else {
            interrupt.run();
          }
        });
    try {
      Scope.run(scope, work, task);
      return null;
    } catch (Throwable e) {
      return e;
    } finally {
      running.remove(thread);
      shuttingDown.remove(thread);
    }
  }

  private void interruptWhenOverdue(Scope scope, Runnable interrupt) {
    long nanos = TimeUnit.MILLISECONDS.toNanos(Shutdown.WORK_MILLIS);
    var _ =
        loop.within(
            nanos, scope.acquisition().lock().ended(), over -> over.andThen(_ -> interrupt.run()));
  }

  /**
   * Notes that the current thread shuts the application down, as by closing its Spring context.
   * Returns whether that thread runs the work. An interrupt would cut that shutdown short, so the
   * close that follows interrupts the work only if it is overdue, or has lost its lock.
   */
  boolean noteShutdown() {
    boolean isWork = isCurrent();
    if (isWork) {
      shuttingDown.add(Thread.currentThread());
    }
    return isWork;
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
