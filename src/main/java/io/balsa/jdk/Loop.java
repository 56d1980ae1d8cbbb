package io.balsa.jdk;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.ErrorKinds;
import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.balsa.client.core.VertxScheduler;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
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
  private final Runnable afterStop;
  private final CallbackThreads threads = new CallbackThreads();
  private final Set<Runnable> closeHooks = ConcurrentHashMap.newKeySet();
  private final AtomicReference<String> closeReason = new AtomicReference<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  private Loop(VertxOptions options, Runnable afterStop) {
    this.afterStop = afterStop;
    // Otherwise Vert.x creates a cache directory and a shutdown hook.
    FileSystemOptions files =
        new FileSystemOptions().setClassPathResolvingEnabled(false).setFileCachingEnabled(false);
    context = aside(() -> Vertx.vertx(options.setFileSystemOptions(files)).getOrCreateContext());
    vertx = context.owner();
    OpenLoops.add();
  }

  /**
   * Creates objects of Vert.x on a thread that then ends. They leave thread-locals behind, which on
   * a thread of a servlet container would pin the application's class loader.
   */
  private static <T> T aside(Supplier<T> creation) {
    try {
      return CompletableFuture.supplyAsync(
              creation, task -> runToItsEnd(new Thread(task, "balsa-start")))
          .join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw (RuntimeException) e.getCause();
    }
  }

  private static void runToItsEnd(Thread thread) {
    thread.start();
    boolean isInterrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Its threads keep the JVM alive until it is closed.
   *
   * @param afterStop runs when Vert.x has stopped, and may block; what it throws fails the close
   */
  static Loop ofMember(Runnable afterStop) {
    return new Loop(new VertxOptions(), afterStop);
  }

  static Loop ofClient() {
    return new Loop(new VertxOptions().setEventLoopPoolSize(1).setUseDaemonThread(true), () -> {});
  }

  BalsaClient newClient(BalsaClientOptions options) {
    return aside(() -> BalsaClient.create(vertx, options));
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
   * @param releaser gives the action that releases a result; null if there is nothing to release
   */
  <T> Call<T> open(Function<Future<?>, Future<T>> work, Function<T, Runnable> releaser) {
    return new Call<>(this, false, work, releaser);
  }

  /**
   * Runs work that waits. On the context.
   *
   * @param work gets a future that completes after the waiting time, or when it is abandoned
   */
  <T> Future<T> within(long waitNanos, Future<?> abandoned, Function<Future<?>, Future<T>> work) {
    Promise<Void> giveUp = Promise.promise();
    abandoned.onComplete(none -> giveUp.tryComplete());
    if (waitNanos <= 0) {
      giveUp.tryComplete();
    }
    long millis = TimeUnit.NANOSECONDS.toMillis(Math.max(0, waitNanos)) + 1;
    Scheduler.Pending timer = scheduler().after(millis, giveUp::tryComplete);
    return work.apply(giveUp.future()).andThen(done -> timer.cancel());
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
    OpenLoops.remove();
    try {
      afterStop.run();
    } catch (RuntimeException e) {
      closed.completeExceptionally(e);
    }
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
