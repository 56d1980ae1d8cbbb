package io.balsa.client.link;

import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Timers of requests. Vert.x cancels its own timers when their verticle is undeployed: a request of
 * that verticle would never end, and would keep its place in flight in a client that lives on.
 */
final class CallTimer {
  private CallTimer() {}

  /** Runs an action later on the caller's context, unless the result is cancelled. */
  static Future<?> after(Vertx vertx, long millis, Runnable action) {
    ContextInternal context = (ContextInternal) vertx.getOrCreateContext();
    return context
        .nettyEventLoop()
        .schedule(() -> context.emit(none -> action.run()), millis, TimeUnit.MILLISECONDS);
  }
}
