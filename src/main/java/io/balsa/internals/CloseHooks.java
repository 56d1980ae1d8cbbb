package io.balsa.internals;

import io.vertx.core.Closeable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;

/**
 * The hooks that run when their owner closes, such as a verticle or a Vert.x instance. The owner
 * starts all hooks at once, and waits for them.
 *
 * <p>Two objects are equal if they have the same owner. This class is thread-safe.
 */
public final class CloseHooks {
  private final CloseFuture hooks;

  private CloseHooks(CloseFuture hooks) {
    this.hooks = hooks;
  }

  /** Returns the hooks of a Vert.x instance, which run before it undeploys its verticles. */
  public static CloseHooks of(Vertx vertx) {
    return new CloseHooks(((VertxInternal) vertx).closeFuture());
  }

  /** Returns the hooks of a context. Those of a verticle run after its {@code stop} method. */
  public static CloseHooks of(Context context) {
    return new CloseHooks(((ContextInternal) context).closeFuture());
  }

  /** Returns the hooks of the caller's context, or those of Vert.x if the caller has none. */
  public static CloseHooks ofCaller(Vertx vertx) {
    Context caller = ((VertxInternal) vertx).getContext();
    return caller == null ? of(vertx) : of(caller);
  }

  /** Creates hooks that run only when {@link #close} is called. */
  public static CloseHooks create() {
    return new CloseHooks(new CloseFuture());
  }

  /** Creates a context whose resources, such as HTTP clients, close with these hooks. */
  public Context newContext(Vertx vertx) {
    return ((VertxInternal) vertx).contextBuilder().withCloseFuture(hooks).build();
  }

  /** Adds a hook. Returns false, and adds nothing, if the owner has begun to close. */
  public boolean add(Closeable hook) {
    return hooks.add(hook);
  }

  public void remove(Closeable hook) {
    hooks.remove(hook);
  }

  /** Whether the owner has begun to close. */
  public boolean haveStarted() {
    return hooks.isClosed();
  }

  /** Completes when all hooks have run. */
  public Future<Void> closed() {
    return hooks.future();
  }

  /** Runs the hooks, unless they have started, and returns {@link #closed}. */
  public Future<Void> close() {
    return hooks.close();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof CloseHooks that && hooks.equals(that.hooks);
  }

  @Override
  public int hashCode() {
    return hooks.hashCode();
  }
}
