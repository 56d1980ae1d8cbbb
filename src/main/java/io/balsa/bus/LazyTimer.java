package io.balsa.bus;

import io.balsa.internals.Contexts;
import io.vertx.core.Context;
import io.vertx.core.Vertx;

/**
 * A reusable one-shot timer: {@link #schedule} runs the action once, after a fixed delay. It is
 * used instead of a periodic timer, which would wake the thread even when there is nothing to
 * check.
 *
 * <p>It must be used only on its verticle's context, and stops when that verticle is undeployed.
 */
public final class LazyTimer {
  private final Context context;
  private final long millis;
  private Runnable action;
  private boolean isScheduled;

  /** Creates a timer. Call this on the verticle's context, and then set the {@link #handler}. */
  public LazyTimer(Vertx vertx, long millis) {
    this.context = vertx.getOrCreateContext();
    this.millis = Math.max(1, millis);
  }

  /** Sets the action, which schedules the next run if it needs one. */
  public LazyTimer handler(Runnable action) {
    this.action = action;
    return this;
  }

  /** Runs the action after the delay, unless a run is already scheduled. */
  public void schedule() {
    if (!isScheduled) {
      // Use the verticle's context. On the current request's context, the action would become part
      // of that request's trace.
      Contexts.dispatch(context, () -> context.owner().setTimer(millis, id -> run()));
      isScheduled = true;
    }
  }

  public boolean isScheduled() {
    return isScheduled;
  }

  private void run() {
    isScheduled = false;
    action.run();
  }
}
