package io.balsa.client.core;

import io.balsa.internals.CloseHooks;
import io.balsa.internals.Contexts;
import io.balsa.watchdog.Watchdog;
import io.vertx.core.Closeable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Runs a client's actions and timers on a Vert.x context, using the system clocks. This is the
 * {@link Scheduler} used in production.
 */
public final class VertxScheduler implements Scheduler {
  private final Context context;
  private final Context handlers;

  /** Creates a scheduler on an existing context. */
  public VertxScheduler(Context context) {
    this(context, context);
  }

  /**
   * Creates a scheduler on a client's own context.
   *
   * @param handlers runs the application's code for callers that have no context
   */
  public VertxScheduler(Context context, Context handlers) {
    this.context = context;
    this.handlers = handlers;
  }

  /** Creates a scheduler on a new context, so that it outlives the calling verticle. */
  public static VertxScheduler create(Vertx vertx) {
    return new VertxScheduler(Contexts.create(vertx));
  }

  /** Returns a scheduler on the caller's context, which is created if there is none. */
  public static VertxScheduler current(Vertx vertx) {
    return new VertxScheduler(vertx.getOrCreateContext());
  }

  /** A promise whose future completes on the caller's context, if the caller has one. */
  static <T> Promise<T> promiseOfCaller() {
    Context caller = Vertx.currentContext();
    return caller == null ? Promise.promise() : Contexts.promise(caller);
  }

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public long wallMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public RandomGenerator random() {
    return ThreadLocalRandom.current();
  }

  @Override
  public boolean isCurrent() {
    return Contexts.isCurrent(context);
  }

  @Override
  public void later(Runnable action) {
    context.runOnContext(none -> action.run());
  }

  @Override
  public Pending after(long millis, Runnable action) {
    return new Timer(millis, action);
  }

  @Override
  public Scheduler ofCaller() {
    Context caller = Vertx.currentContext();
    Context chosen = caller == null ? handlers : caller;
    return chosen.equals(context) ? this : new VertxScheduler(chosen);
  }

  /**
   * Switches to the handler context without switching threads, so that a caller that blocks for the
   * outcome does not depend on a second event loop. Calls and streams that the handlers start
   * belong to the handler context.
   */
  @Override
  public <T> Future<T> forApplication(Future<T> outcome) {
    if (Vertx.currentContext() != null || handlers.equals(context) || outcome.isComplete()) {
      return outcome;
    }
    Promise<T> promise = Promise.promise();
    outcome.onComplete(done -> runAsApplication(() -> promise.handle(done)));
    return promise.future();
  }

  @Override
  public void runAsApplication(Runnable action) {
    if (!handlers.equals(context) && Contexts.eventLoop(context).inEventLoop()) {
      Contexts.dispatch(handlers, action);
    } else {
      action.run();
    }
  }

  @Override
  public <T> void dispatch(T item, Handler<T> handler) {
    Contexts.dispatch(context, item, handler);
  }

  @Override
  public Future<?> blockingStepsEnded() {
    // The step itself completes the promise, because the context may be blocked.
    Promise<Void> ended = Promise.promise();
    Future.succeededFuture()
        .compose(none -> context.executeBlocking(ended::tryComplete))
        .onFailure(poolIsClosed -> ended.tryComplete());
    return ended.future();
  }

  @Override
  public Pending inspectRegularly(Runnable check) {
    Watchdog.Check each =
        () -> {
          check.run();
          return Watchdog.ROUND_NANOS;
        };
    Watchdog.add(each);
    return () -> Watchdog.remove(each);
  }

  @Override
  public boolean hasEnded() {
    return belongsToVerticle() && CloseHooks.of(context).haveStarted();
  }

  @Override
  public Pending onEnd(Supplier<Future<?>> action) {
    if (!belongsToVerticle()) {
      return Pending.NONE;
    }
    Closeable hook = done -> action.get().onComplete(any -> done.succeed());
    CloseHooks hooks = CloseHooks.of(context);
    if (!hooks.add(hook)) {
      hook.close(Promise.promise());
    }
    return () -> hooks.remove(hook);
  }

  /** {@code Context.isDeployment} does not serve here: it turns false after an undeployment. */
  @Override
  public boolean belongsToVerticle() {
    return context.deploymentID() != null;
  }

  /**
   * Schedules an action directly on the Netty event loop. Vert.x cancels its own timers when their
   * verticle is undeployed. A call from that verticle would then never time out, and would keep its
   * in-flight slot in a client that is still open.
   */
  private final class Timer implements Pending {
    private final ScheduledFuture<?> task;
    private volatile boolean isCancelled; // A worker may cancel it while the action is queued.

    Timer(long millis, Runnable action) {
      Runnable due =
          () -> {
            if (!isCancelled) {
              action.run();
            }
          };
      task = Contexts.schedule(context, Math.max(1, millis), TimeUnit.MILLISECONDS, due);
    }

    @Override
    public void cancel() {
      isCancelled = true;
      task.cancel(false);
    }
  }
}
