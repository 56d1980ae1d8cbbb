package io.balsa.port.netty;

import io.netty.channel.EventLoop;
import io.vertx.core.Context;
import io.vertx.core.internal.ContextInternal;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Runs costly tasks in their order, one in each iteration of an event loop, so that the loop serves
 * its connections between any two. The caller bounds their number. Confined to that loop.
 */
public final class PacedTasks {
  private final EventLoop loop;
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private boolean isScheduled;

  PacedTasks(EventLoop loop) {
    this.loop = loop;
  }

  /** For the event loop of a context. The tasks do not run in that context. */
  public static PacedTasks onLoopOf(Context context) {
    return new PacedTasks(((ContextInternal) context).nettyEventLoop());
  }

  /** The number of tasks that wait. */
  int size() {
    return tasks.size();
  }

  public void add(Runnable task) {
    tasks.add(task);
    runLater();
  }

  /** Drops a task, unless it has run. */
  public void remove(Runnable task) {
    tasks.remove(task);
  }

  // With execute, the loop would run the task before it polls its sockets again.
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
