package io.balsa.verticle;

import io.balsa.internals.Contexts;
import io.vertx.core.Context;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs an action at a deadline that can be moved or cancelled.
 *
 * <p>It is cheaper to set and cancel than a Vert.x timer. It is not cancelled automatically when
 * its verticle stops, so the owner must cancel it. This class must be used only on its event loop.
 */
final class DeadlineTimer {
  private final Context context;
  private final Runnable action;
  private ScheduledFuture<?> timer; // Null unless it is set.
  private long dueNanos;

  DeadlineTimer(Context context, Runnable action) {
    this.context = context;
    this.action = action;
  }

  /** Schedules the action for the given {@link System#nanoTime}, replacing any earlier deadline. */
  void set(long nanos) {
    if (!isSet() || nanos != dueNanos) {
      cancel();
      dueNanos = nanos;
      timer =
          Contexts.schedule(context, nanos - System.nanoTime(), TimeUnit.NANOSECONDS, this::fire);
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
    action.run();
  }
}
