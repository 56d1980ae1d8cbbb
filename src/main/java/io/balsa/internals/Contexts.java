package io.balsa.internals;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.EventExecutorGroup;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.spi.context.storage.AccessMode;
import io.vertx.core.spi.context.storage.ContextLocal;
import io.vertx.core.spi.tracing.VertxTracer;
import java.util.concurrent.Callable;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Creates Vert.x contexts, and runs code on them. Any thread may call these methods. */
public final class Contexts {
  private Contexts() {}

  // ---- New contexts and their event loops

  /** Creates a context on the next event loop. It belongs to no verticle. */
  public static Context create(Vertx vertx) {
    return internal(vertx).createEventLoopContext();
  }

  /** Creates a context on the given event loop. It belongs to no verticle. */
  public static Context create(Vertx vertx, EventLoop loop) {
    return internal(vertx)
        .contextBuilder()
        .withEventLoop(loop)
        .withCloseFuture(internal(vertx).closeFuture())
        .withClassLoader(Thread.currentThread().getContextClassLoader())
        .build();
  }

  /** Returns a context's event loop. A worker context has one too, for its sockets and timers. */
  public static EventLoop eventLoop(Context context) {
    return internal(context).nettyEventLoop();
  }

  /** Returns the event loops that run contexts. */
  public static EventExecutorGroup eventLoops(Vertx vertx) {
    return internal(vertx).eventLoopGroup();
  }

  /** Returns the event loops that accept connections. */
  public static EventExecutorGroup acceptorLoops(Vertx vertx) {
    return internal(vertx).acceptorEventLoopGroup();
  }

  // ---- Futures

  /** Returns a promise whose future runs its handlers on the context. */
  public static <T> Promise<T> promise(Context context) {
    return internal(context).promise();
  }

  /** Returns a promise for the caller's context, which is created if there is none. */
  public static <T> Promise<T> promise(Vertx vertx) {
    return promise(vertx.getOrCreateContext());
  }

  /** Returns a completed future that runs its handlers on the context. */
  public static Future<Void> succeededFuture(Context context) {
    return internal(context).succeededFuture();
  }

  /** Runs blocking work in Vert.x's internal pool, which the application cannot keep busy. */
  public static <T> Future<T> executeInInternalPool(Context context, Callable<T> work) {
    return internal(context).executeBlockingInternal(work);
  }

  // ---- Running code

  /** Whether the caller runs on this context, and on its thread. */
  public static boolean isCurrent(Context context) {
    return internal(context).isRunningOnContext();
  }

  /**
   * Runs an action now and on this thread, with the context as the current one. The context's
   * exception handler gets what the action throws.
   */
  public static void dispatch(Context context, Runnable action) {
    dispatch(context, action, Runnable::run);
  }

  /** Passes an item to a handler, in the way of {@link #dispatch(Context, Runnable)}. */
  public static <T> void dispatch(Context context, T item, Handler<T> handler) {
    internal(context).dispatch(item, handler);
  }

  /**
   * Creates something now and on this thread, with the context as the current one. The resources
   * that the creator opens, such as an HTTP client, then close with that context.
   */
  public static <T> T createOn(Context context, Supplier<T> creator) {
    ContextInternal caller = internal(context).beginDispatch();
    try {
      return creator.get();
    } finally {
      internal(context).endDispatch(caller);
    }
  }

  /** Runs an action on the context: at once if this is its thread, and otherwise as a task. */
  public static void emit(Context context, Runnable action) {
    internal(context).emit(action, Runnable::run);
  }

  /**
   * Runs an action on the context after a delay. Unlike a Vert.x timer, this timer survives the
   * undeployment of its verticle, works while Vert.x closes, and accepts a delay below 1 ms.
   */
  public static ScheduledFuture<?> schedule(
      Context context, long delay, TimeUnit unit, Runnable action) {
    return eventLoop(context).schedule(() -> emit(context, action), delay, unit);
  }

  /** Runs an action as soon as the context's event loop has no other task, or is shutting down. */
  public static void whenWithoutTasks(Context context, Runnable action) {
    SingleThreadEventExecutor loop = (SingleThreadEventExecutor) eventLoop(context);
    Runnable check =
        () -> {
          if (loop.pendingTasks() == 0) {
            action.run();
          } else {
            whenWithoutTasks(context, action);
          }
        };
    if (loop.isShuttingDown()) {
      action.run();
    } else { // Two checks that were queued as tasks would keep seeing each other.
      var _ = loop.schedule(check, 0, TimeUnit.NANOSECONDS);
    }
  }

  /** Passes a failure to the context's exception handler, or logs it if there is none. */
  public static void reportException(Context context, Throwable failure) {
    internal(context).reportException(failure);
  }

  // ---- Tracing, and the duplicates of a context that Vert.x makes for each request

  /** Returns the tracer, or null if there is none. */
  public static VertxTracer<?, ?> tracer(Vertx vertx) {
    return internal(vertx).tracer();
  }

  /** Returns the context that a duplicate was made from. Any other context is its own original. */
  public static Context original(Context context) {
    return internal(context).unwrap();
  }

  /** Returns a duplicate with no local data. */
  public static Context duplicate(Context context) {
    return internal(context).unwrap().duplicate();
  }

  /** Returns a duplicate with a copy of the local data, where a tracer keeps the active span. */
  public static Context duplicateWithLocals(Context context) {
    // Vert.x's own duplicate(true) copies nothing from a context that is not itself a duplicate.
    Context duplicate = duplicate(context);
    for (ContextLocal<?> key : internal(context).owner().contextLocals()) {
      copy(key, context, duplicate);
    }
    return duplicate;
  }

  private static <T> void copy(ContextLocal<T> key, Context from, Context to) {
    T value = internal(from).getLocal(key);
    if (value != null) {
      internal(to).putLocal(key, AccessMode.CONCURRENT, value);
    }
  }

  private static ContextInternal internal(Context context) {
    return (ContextInternal) context;
  }

  private static VertxInternal internal(Vertx vertx) {
    return (VertxInternal) vertx;
  }
}
