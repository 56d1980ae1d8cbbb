package io.balsa.bus;

import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;

/**
 * A timer that runs once each time it is scheduled, so that a thread with nothing to watch is not
 * woken. It ends with its verticle, and is confined to that verticle's context.
 */
public final class LazyTimer {
  private final ContextInternal context;
  private final long millis;
  private Runnable action;
  private boolean isScheduled;

  /** Call this on the verticle's context, and then set the {@link #handler}. */
  public LazyTimer(Vertx vertx, long millis) {
    this.context = (ContextInternal) vertx.getOrCreateContext();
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
      // Not on the context of the current request, whose trace the action would continue.
      context.dispatch(none -> context.owner().setTimer(millis, id -> run()));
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
