package io.balsa.verticle;

import io.vertx.core.Context;
import io.vertx.core.internal.ContextInternal;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * One timer for a deadline that moves. It is cheaper to set and to cancel than a timer of Vert.x,
 * but its owner must cancel it at the end. Confined to its event loop.
 */
final class DeadlineTimer {
  private final ContextInternal context;
  private final Runnable action;
  private ScheduledFuture<?> timer; // Null unless it is set.
  private long dueNanos;

  DeadlineTimer(Context context, Runnable action) {
    this.context = (ContextInternal) context;
    this.action = action;
  }

  /** Runs the action at this {@link System#nanoTime}, and not at the time that was set before. */
  void set(long nanos) {
    if (!isSet() || nanos != dueNanos) {
      cancel();
      dueNanos = nanos;
      timer =
          context
              .nettyEventLoop()
              .schedule(this::fire, nanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }

  boolean isSet() {
    return timer != null;
  }

  void cancel() {
    if (isSet()) {
      timer.cancel(false);
      timer = null;
    }
  }

  private void fire() {
    timer = null;
    context.dispatch(action);
  }
}
