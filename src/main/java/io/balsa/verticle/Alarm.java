package io.balsa.verticle;

import io.vertx.core.Context;
import io.vertx.core.internal.ContextInternal;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * One timer for a deadline that moves. It is cheaper to set and to cancel than a timer of Vert.x,
 * but its owner must cancel it at the end. Confined to its event loop.
 */
final class Alarm {
  private final ContextInternal context;
  private final Runnable action;
  private ScheduledFuture<?> timer; // Null unless it is set.
  private long dueNanos;

  Alarm(Context context, Runnable action) {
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
              .schedule(this::ring, nanos - System.nanoTime(), TimeUnit.NANOSECONDS);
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

  private void ring() {
    timer = null;
    context.dispatch(action);
  }
}
