package io.balsa.jdk;

import io.balsa.client.ErrorKinds;
import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.balsa.client.core.VertxScheduler;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The private Vert.x instance of a member or client, and the context on which its client is called.
 * On the caller's own context, a blocked worker would wait for a result that is queued behind it.
 */
final class Loop {
  private static final int CONFLICT = 409;

  private final Vertx vertx;
  private final Context context;
  private final CallbackThreads threads = new CallbackThreads();
  private final Set<Runnable> closeHooks = ConcurrentHashMap.newKeySet();
  private final AtomicReference<String> closeReason = new AtomicReference<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  private Loop(VertxOptions options) {
    // Otherwise Vert.x creates a cache directory and a shutdown hook.
    FileSystemOptions files =
        new FileSystemOptions().setClassPathResolvingEnabled(false).setFileCachingEnabled(false);
    vertx = Vertx.vertx(options.setFileSystemOptions(files));
    context = vertx.getOrCreateContext();
  }

  /** Its threads keep the JVM alive until it is closed. */
  static Loop ofMember() {
    return new Loop(new VertxOptions());
  }

  static Loop ofClient() {
    return new Loop(new VertxOptions().setEventLoopPoolSize(1).setUseDaemonThread(true));
  }

  Vertx vertx() {
    return vertx;
  }

  Scheduler scheduler() {
    return new VertxScheduler(context);
  }

  CallbackThreads threads() {
    return threads;
  }

  /** A call that leaves nothing behind if its caller stops waiting. */
  <T> Call<T> read(Supplier<Future<T>> work) {
    return new Call<>(this, false, abandoned -> work.get(), null);
  }

  <T> Call<T> write(Supplier<Future<T>> work) {
    return new Call<>(this, true, abandoned -> work.get(), null);
  }

  /**
   * A call whose result is released if its caller has stopped waiting.
   *
   * @param work gets a future that completes when the caller stops waiting
   * @param releaser gives the action that releases a result, which must not refer to that result
   */
  <T> Call<T> open(Function<Future<?>, Future<T>> work, Function<T, Runnable> releaser) {
    return new Call<>(this, false, work, releaser);
  }

  /** Releases something. Succeeds if this is closed meanwhile, which releases everything. */
  CompletableFuture<Void> release(Supplier<Future<Void>> work) {
    return read(work)
        .send()
        .exceptionallyCompose(
            failure ->
                isClosed()
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(failure));
  }

  /** Runs an action on the context; false if Vert.x has stopped. */
  boolean run(Runnable action) {
    try {
      context.runOnContext(none -> action.run());
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /** Runs a hook when Vert.x has stopped, for its pending futures never complete. */
  void addCloseHook(Runnable hook) {
    closeHooks.add(hook);
    if (closed.isDone() && closeHooks.remove(hook)) {
      hook.run();
    }
  }

  void removeCloseHook(Runnable hook) {
    closeHooks.remove(hook);
  }

  /** True from the beginning of {@link #close}. */
  boolean isClosed() {
    return closeReason.get() != null;
  }

  RefusedException closedError() {
    return ClientErrors.refused(
        CONFLICT,
        ErrorKinds.CLIENT_CLOSED,
        Objects.toString(closeReason.get(), BalsaStore.CLOSE_REASON));
  }

  /** Refuses further calls, runs the last work, and stops Vert.x. Only the first call counts. */
  CompletableFuture<Void> close(String reason, Supplier<Future<Void>> last) {
    if (closeReason.compareAndSet(null, reason)) {
      run(
          () ->
              Future.succeededFuture()
                  .compose(none -> last.get())
                  .onComplete(outcome -> vertx.close().onComplete(done -> end(outcome.cause()))));
    }
    return closed;
  }

  private void end(Throwable failure) {
    if (failure == null) {
      closed.complete(null);
    } else {
      closed.completeExceptionally(failure);
    }
    for (Runnable hook : closeHooks) {
      if (closeHooks.remove(hook)) {
        hook.run();
      }
    }
    threads.shutdown();
  }
}
