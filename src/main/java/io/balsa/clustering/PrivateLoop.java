package io.balsa.clustering;

import io.balsa.client.BalsaException;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.balsa.client.core.VertxScheduler;
import io.balsa.threads.OwnThreads;
import io.balsa.watchdog.OwnVertx;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The manager's own Vert.x instance, and the context to which the node's state is confined. The
 * application's instance will not do: its event bus starts after the node has joined, and its
 * clients are closed before the node leaves. Any thread.
 */
final class PrivateLoop implements Caller {
  private static final Logger LOG = LoggerFactory.getLogger(PrivateLoop.class);

  private final Promise<Void> started = Promise.promise();
  private final Promise<Void> closed = Promise.promise();
  private final AtomicBoolean isClosing = new AtomicBoolean();
  private final Set<Promise<?>> pending = ConcurrentHashMap.newKeySet();
  private volatile OwnVertx own;
  private volatile Throwable loss; // Null unless an error has ended the loop.

  /** Starts Vert.x, on another thread: that blocks, and warns if it is done on a context. */
  Future<Void> start() {
    OwnThreads.create("balsa-cluster-start", this::create).start();
    return started.future();
  }

  private void create() {
    try {
      own = new OwnVertx(new VertxOptions(), this::lose);
      own.trap().guardShared(own.context());
    } catch (RuntimeException | LinkageError e) {
      started.fail(e);
      return;
    }
    started.complete();
  }

  /** The node's state may be half changed, so it does not leave: its lease expires. */
  private void lose(Throwable error) {
    loss = error;
    LOG.error("the node must leave the cluster reason={}", error.toString(), error);
    close(Future::succeededFuture);
    failPending();
  }

  private void failPending() {
    pending.forEach(promise -> end(promise, null, explained(ClusterErrors.leftMeanwhile())));
  }

  private BalsaException explained(BalsaException left) {
    return loss == null ? left : ClientErrors.copy(left, left.getMessage() + ": " + loss);
  }

  Vertx vertx() {
    return own.context().owner();
  }

  Scheduler scheduler() {
    return new VertxScheduler(own.context());
  }

  /** Completes on the loop, so a caller may block for it. */
  @Override
  public <T> Future<T> call(Supplier<Future<T>> work) {
    Promise<T> promise = Promise.promise();
    pending.add(promise);
    if (isClosing.get() || !run(() -> begin(work, promise))) {
      end(promise, null, explained(ClusterErrors.left()));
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
    return own.run(action);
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
          .onSuccess(none -> own.close(() -> finish(last)).onComplete(closed))
          .onFailure(failure -> closed.complete());
    }
    return closed.future();
  }

  private Future<Void> finish(Supplier<Future<Void>> last) {
    return Future.succeededFuture().compose(none -> last.get()).andThen(outcome -> failPending());
  }
}
