package io.balsa.port.netty;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Runs costly tasks in their order, one in each iteration of an event loop, so that the loop serves
 * its connections between any two. The caller bounds their number. Confined to that loop.
 */
final class PacedTasks {
  private final EventLoop loop;
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  PacedTasks(EventLoop loop) {
    this.loop = loop;
  }

  /** The number of tasks that wait. */
  int size() {
    return tasks.size();
  }

  void add(Runnable task) {
    tasks.add(task);
    if (tasks.size() == 1) {
      runLater();
    }
  }

  // With execute, the loop would run the task before it polls its sockets again.
  @SuppressWarnings("FutureReturnValueIgnored") // Nobody waits for it.
  private void runLater() {
    loop.schedule(this::runFirst, 0, TimeUnit.NANOSECONDS);
  }

  private void runFirst() {
    Runnable first = tasks.remove();
    if (!tasks.isEmpty()) {
      runLater();
    }
    first.run();
  }
}
