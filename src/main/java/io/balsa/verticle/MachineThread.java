package io.balsa.verticle;

import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.replica.Replica;
import io.vertx.core.Handler;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A thread for the application's code. It is a daemon of this member's own and no worker of Vert.x:
 * code that never returns cannot be stopped, and must not keep Vert.x or the JVM from closing.
 */
final class MachineThread {
  // Then the replica's event loop gets a turn, and sends the answers.
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final Replica replica;
  private final Supplier<MachineRun> next;
  private final Runnable returned;
  private final Handler<Throwable> failed;
  private final ExecutorService thread; // Its queue is bounded: the replica hands out one run.

  /**
   * Starts the thread with the first run.
   *
   * @param next continues after a run, under the replica's lock
   * @param returned called on this thread when the replica must be flushed
   */
  MachineThread(
      String name,
      Replica replica,
      Supplier<MachineRun> next,
      Runnable returned,
      Handler<Throwable> failed) {
    this.replica = replica;
    this.next = next;
    this.returned = returned;
    this.failed = failed;
    this.thread =
        Executors.newSingleThreadExecutor(
            task -> {
              Thread created = new Thread(task, name);
              created.setDaemon(true);
              return created;
            });
  }

  /** Does nothing for null. */
  void execute(MachineRun run) {
    if (run != null && !thread.isShutdown()) {
      thread.execute(() -> executeFrom(run));
    }
  }

  private void executeFrom(MachineRun first) {
    long startNanos = System.nanoTime();
    try {
      for (MachineRun run = first; run != null; ) {
        run.execute(replica);
        synchronized (replica) {
          boolean goesOn = !thread.isShutdown() && System.nanoTime() - startNanos < SLICE_NANOS;
          run = goesOn ? next.get() : null;
        }
      }
      returned.run();
    } catch (RuntimeException | Error e) {
      if (!thread.isShutdown()) {
        failed.handle(e);
      }
    }
  }

  /** Interrupts the code. The replica's lock must be held. */
  void close() {
    thread.shutdownNow();
  }
}
