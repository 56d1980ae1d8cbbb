package io.balsa.client.link.local;

import io.balsa.internals.Contexts;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Runs actions on a context, in order. On an event loop, all that arrive before the first one runs
 * share one task. Any thread.
 */
final class HandOver implements Executor {
  private final Context context;
  private List<Runnable> waiting; // Null unless a task is scheduled.

  HandOver(Context context) {
    this.context = context;
  }

  boolean leadsTo(Context other) {
    return context == other;
  }

  /** Whether its event loop has ended. */
  boolean isDead() {
    return Contexts.eventLoop(context).isShutdown();
  }

  @Override
  public synchronized void execute(Runnable action) {
    if (!context.isEventLoopContext()) {
      // On a virtual thread, an action may await what a later one completes.
      context.runOnContext(none -> action.run());
      return;
    }
    if (waiting == null) {
      context.runOnContext(none -> take().forEach(this::run)); // Throws if Vert.x is closed.
      waiting = new ArrayList<>();
    }
    waiting.add(action);
  }

  private synchronized List<Runnable> take() {
    List<Runnable> actions = waiting;
    waiting = null;
    return actions;
  }

  private void run(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException | Error e) { // The other actions belong to other calls.
      Contexts.reportException(context, e);
    }
  }
}
