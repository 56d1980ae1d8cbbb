package io.balsa.bus;

import io.balsa.internals.Contexts;
import io.vertx.core.Context;
import io.vertx.core.Vertx;

/**
 * Remembers the trace in which an application made a call, so that the call's span can begin later
 * and on another thread.
 *
 * <p>A tracer keeps the active span in the local data of a Vert.x context. That data is copied,
 * because the application may leave the span as soon as its call has returned.
 */
public final class CallOrigin {
  private final Context context;

  private CallOrigin(Context caller) {
    context = Contexts.duplicateWithLocals(caller);
  }

  /** Returns null if the caller has no Vert.x context, or its Vert.x has no tracer. */
  public static CallOrigin ofCaller() {
    Context caller = Vertx.currentContext();
    return caller == null || Contexts.tracer(caller.owner()) == null
        ? null
        : new CallOrigin(caller);
  }

  Context context() {
    return context;
  }
}
