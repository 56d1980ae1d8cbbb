package io.balsa.port.netty;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Runs expensive tasks, such as TLS handshakes, one per event loop iteration, so that the loop
 * keeps serving its connections between them.
 *
 * <p>Tasks run in the order in which they were added. The caller must limit their number. This
 * class must be used only on its event loop.
 */
final class PacedTasks {
  private final EventLoop loop;
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private boolean isScheduled;

  PacedTasks(EventLoop loop) {
    this.loop = loop;
  }

  /** The number of tasks that wait. */
  int size() {
    return tasks.size();
  }

  void add(Runnable task) {
    tasks.add(task);
    runLater();
  }

  // This uses schedule(). With execute(), the loop would run the task before polling its sockets.
  @SuppressWarnings("FutureReturnValueIgnored") // Nobody waits for it.
  private void runLater() {
    if (!isScheduled && !tasks.isEmpty()) {
      isScheduled = true;
      loop.schedule(this::runFirst, 0, TimeUnit.NANOSECONDS);
    }
  }

  private void runFirst() {
    isScheduled = false;
    Runnable first = tasks.poll();
    if (first != null) {
      runLater();
      first.run();
    }
  }
}
