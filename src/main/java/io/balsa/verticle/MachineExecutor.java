package io.balsa.verticle;

import io.balsa.bus.MachineThreads;
import io.balsa.engine.machine.Host;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.replica.Replica;
import io.vertx.core.Handler;
import java.util.HashMap;
import java.util.Iterator;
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
  // The run on each thread. An entry is removed when its thread is interrupted.
  private final Map<Thread, MachineRun> running = new HashMap<>();
  private int waiting; // The number of threads waiting for values from disk.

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
            task -> {
              Thread created = new Thread(task, MachineThreads.NAME_PREFIX + name);
              created.setDaemon(true);
              return created;
            });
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
    for (Iterator<Map.Entry<Thread, MachineRun>> all = running.entrySet().iterator();
        all.hasNext(); ) {
      Map.Entry<Thread, MachineRun> each = all.next();
      if (each.getValue().isOverdue() && each.getValue().isTaken()) {
        each.getKey().interrupt();
        all.remove();
      }
    }
  }

  private void executeFrom(MachineRun first) {
    long startNanos = System.nanoTime();
    try {
      MachineRun run;
      synchronized (replica) {
        run = begin(first);
      }
      while (run != null) {
        run.execute(this);
        synchronized (replica) {
          boolean goesOn = !threads.isShutdown() && System.nanoTime() - startNanos < SLICE_NANOS;
          run = begin(goesOn ? replica.nextRun(run) : null);
        }
      }
      flushLater.run();
    } catch (RuntimeException | Error e) {
      if (!threads.isShutdown()) {
        failed.handle(e);
      }
    }
  }

  private MachineRun begin(MachineRun run) {
    if (run == null || threads.isShutdown()) {
      running.remove(Thread.currentThread());
      return null;
    }
    running.put(Thread.currentThread(), run);
    return run;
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
    running.values().forEach(MachineRun::close);
    threads.shutdownNow();
  }
}
