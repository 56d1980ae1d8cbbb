package io.balsa.clustering;

import io.balsa.client.core.Scheduler;
import io.balsa.client.core.VertxScheduler;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * The manager's own Vert.x instance, and the context to which the node's state is confined. The
 * application's instance will not do: its event bus starts after the node has joined, and its
 * clients are closed before the node leaves. Any thread.
 */
final class PrivateLoop implements Caller {
  private final Promise<Void> started = Promise.promise();
  private final Promise<Void> closed = Promise.promise();
  private final AtomicBoolean isClosing = new AtomicBoolean();
  private final Set<Promise<?>> pending = ConcurrentHashMap.newKeySet();
  private volatile Context context;

  /** Starts Vert.x, on another thread: that blocks, and warns if it is done on a context. */
  Future<Void> start() {
    new Thread(this::create, "balsa-cluster-start").start();
    return started.future();
  }

  private void create() {
    try {
      // Otherwise Vert.x creates a cache directory and a shutdown hook.
      FileSystemOptions files =
          new FileSystemOptions().setClassPathResolvingEnabled(false).setFileCachingEnabled(false);
      context = Vertx.vertx(new VertxOptions().setFileSystemOptions(files)).getOrCreateContext();
    } catch (RuntimeException | LinkageError e) {
      started.fail(e);
      return;
    }
    started.complete();
  }

  Vertx vertx() {
    return context.owner();
  }

  Scheduler scheduler() {
    return new VertxScheduler(context);
  }

  /** Completes on the loop, so a caller may block for it. */
  @Override
  public <T> Future<T> call(Supplier<Future<T>> work) {
    Promise<T> promise = Promise.promise();
    pending.add(promise);
    if (isClosing.get() || !run(() -> begin(work, promise))) {
      end(promise, null, ClusterErrors.left());
    }
    return promise.future();
  }

  private <T> void begin(Supplier<Future<T>> work, Promise<T> promise) {
    Future.succeededFuture()
        .compose(none -> work.get())
        .onComplete((result, failure) -> end(promise, result, failure));
  }

  private <T> void end(Promise<T> promise, T result, Throwable failure) {
    if (pending.remove(promise)) {
      promise.complete(result, failure);
    }
  }

  /** The same outcome, on the loop. Never completes if that has stopped. */
  <T> Future<T> onLoop(Future<T> future) {
    Promise<T> promise = Promise.promise();
    future.onComplete(outcome -> run(() -> promise.handle(outcome)));
    return promise.future();
  }

  /** Runs an action in a later turn of the loop; false if that has stopped. */
  boolean run(Runnable action) {
    try {
      context.runOnContext(none -> action.run());
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /** True from the beginning of {@link #close}. */
  boolean isClosing() {
    return isClosing.get();
  }

  /** Refuses further calls, runs the last work and stops Vert.x. Only the first call counts. */
  Future<Void> close(Supplier<Future<Void>> last) {
    if (isClosing.compareAndSet(false, true)) {
      started
          .future()
          .onSuccess(none -> run(() -> stop(last)))
          .onFailure(failure -> closed.complete());
    }
    return closed.future();
  }

  private void stop(Supplier<Future<Void>> last) {
    Future.succeededFuture()
        .compose(none -> last.get())
        .onComplete(
            outcome -> {
              pending.forEach(promise -> end(promise, null, ClusterErrors.leftMeanwhile()));
              vertx().close().onComplete(done -> closed.handle(outcome));
            });
  }
}
