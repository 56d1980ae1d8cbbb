package io.balsa.verticle;

import io.balsa.bus.MachineThreads;
import io.balsa.engine.machine.Host;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.replica.Replica;
import io.balsa.threads.OwnThreads;
import io.balsa.watchdog.InterruptibleTask;
import io.vertx.core.Handler;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Runs the commands and queries of the application's state machines on dedicated daemon threads.
 *
 * <p>Application code that never returns cannot be stopped. On a Vert.x worker thread, such code
 * would keep Vert.x or the JVM from shutting down.
 *
 * <p>The work comes from the member's {@link Replica}, which drives Raft and applies the log. The
 * replica limits how many commands and queries run at once, which bounds the number of threads.
 * Callers must synchronize on the replica.
 */
final class MachineExecutor implements Host {
  // After this time, a thread takes no more runs, so that the replica's event loop can propose the
  // outcomes.
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final Replica replica;
  private final Runnable flushLater;
  private final Handler<Throwable> failed;
  private final ExecutorService threads;
  private final Map<Thread, Running> running = new HashMap<>();
  private int waiting; // The number of threads waiting for values from disk.

  /** The run on a thread. */
  private static final class Running {
    final MachineRun run;
    final InterruptibleTask task = InterruptibleTask.begin();
    boolean isInterrupted;

    Running(MachineRun run) {
      this.run = run;
    }
  }

  /**
   * Creates an executor that starts no thread before the first run.
   *
   * @param flushLater schedules a flush of the replica; may be called on any thread
   */
  MachineExecutor(String name, Replica replica, Runnable flushLater, Handler<Throwable> failed) {
    this.replica = replica;
    this.flushLater = flushLater;
    this.failed = failed;
    this.threads =
        Executors.newCachedThreadPool(
            task -> OwnThreads.daemon(MachineThreads.NAME_PREFIX + name, task));
  }

  /**
   * Starts new runs, wakes the runs that wait for values, and interrupts overdue runs. Call this
   * after each flush of the replica.
   */
  void flushed() {
    if (threads.isShutdown()) {
      return;
    }
    for (MachineRun run = replica.takeRun(); run != null; run = replica.takeRun()) {
      MachineRun first = run;
      threads.execute(() -> executeFrom(first));
    }
    if (waiting > 0) {
      replica.notifyAll();
    }
    for (Running each : running.values()) {
      if (!each.isInterrupted && each.run.isOverdue() && each.run.isTaken()) {
        each.isInterrupted = true;
        each.task.interrupt(threads);
      }
    }
  }

  private void executeFrom(MachineRun first) {
    long startNanos = System.nanoTime();
    try {
      Running current;
      synchronized (replica) {
        current = begin(first);
      }
      while (current != null) {
        try {
          current.run.execute(this);
        } finally {
          current.task.end();
        }
        synchronized (replica) {
          boolean goesOn = !threads.isShutdown() && System.nanoTime() - startNanos < SLICE_NANOS;
          current = begin(goesOn ? replica.nextRun(current.run) : null);
        }
      }
      flushLater.run();
    } catch (RuntimeException | Error e) {
      if (!threads.isShutdown()) {
        failed.handle(e);
      }
    }
  }

  private Running begin(MachineRun run) {
    if (run == null || threads.isShutdown()) {
      running.remove(Thread.currentThread());
      return null;
    }
    Running begun = new Running(run);
    running.put(Thread.currentThread(), begun);
    return begun;
  }

  @Override
  public Object lock() {
    return replica;
  }

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public void awaitValues(MachineRun run) {
    flushLater.run();
    synchronized (replica) {
      waiting++;
      while (run.isLoading()) { // The replica closes the run at its deadline.
        try {
          replica.wait();
        } catch (InterruptedException e) {
          // The application's code has interrupted its own thread, or the run was closed.
        }
      }
      waiting--;
    }
  }

  /** Interrupts the application's code. Whatever it does afterwards is discarded. */
  void close() {
    if (threads.isShutdown()) {
      return;
    }
    for (Running each : running.values()) {
      each.run.close();
      each.task.interrupt(threads);
    }
    threads.shutdown();
  }
}
