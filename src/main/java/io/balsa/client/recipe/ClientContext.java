package io.balsa.client.recipe;

import io.balsa.bus.MachineThreads;
import io.balsa.client.RefusedException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The Vert.x context to which the state of one client is confined, and whether that client is
 * closed. Timers and retries run on the context on which they are started.
 */
final class ClientContext {
  private final Vertx vertx;
  private final ContextInternal context;
  private volatile boolean closed; // Written on the context, read by any thread.
  private volatile RefusedException failure; // Likewise.

  private ClientContext(Vertx vertx, ContextInternal context) {
    this.vertx = vertx;
    this.context = context;
  }

  /** Creates a new context: that of the calling verticle would end with the verticle. */
  static ClientContext create(Vertx vertx) {
    return new ClientContext(vertx, ((VertxInternal) vertx).createEventLoopContext());
  }

  /** The same context for another client, which is closed by itself. */
  ClientContext share() {
    return new ClientContext(vertx, context);
  }

  boolean isClosed() {
    return closed;
  }

  void close() {
    closed = true;
  }

  /** Closes the client because it cannot go on. */
  void fail(RefusedException why) {
    failure = why;
    closed = true;
  }

  /** Why the client was aborted; null while it is open, and after an ordinary close. */
  RefusedException failure() {
    return failure;
  }

  /** The refusal of a client that is closed. */
  RefusedException closedError() {
    return failure == null ? ClientErrors.closed() : failure;
  }

  /** Runs an action on this context; immediately if the caller is on it. */
  void run(Runnable action) {
    if (context.isRunningOnContext()) {
      action.run();
    } else {
      context.runOnContext(none -> action.run());
    }
  }

  /** Runs an action on this context, in a later turn. */
  void later(Runnable action) {
    context.runOnContext(none -> action.run());
  }

  /** Does work on this context, if the client is open. Completes on the caller's context. */
  <T> Future<T> call(Supplier<Future<T>> work) {
    if (MachineThreads.isCurrent()) {
      return Future.failedFuture(MachineThreads.callRefused());
    }
    Promise<T> promise = promise();
    run(
        () ->
            Future.<Void>succeededFuture()
                .compose(none -> closed ? Future.failedFuture(closedError()) : work.get())
                .onComplete(promise));
    return CallSite.mark(promise.future());
  }

  /** As {@link #call}, for work that releases something and so also runs in a closed client. */
  Future<Void> release(Supplier<Future<Void>> work) {
    if (MachineThreads.isCurrent()) {
      return Future.failedFuture(MachineThreads.callRefused());
    }
    Promise<Void> promise = promise();
    run(() -> work.get().onComplete(promise));
    return CallSite.mark(promise.future());
  }

  /** A promise whose future completes on the caller's context, if the caller has one. */
  static <T> Promise<T> promise() {
    ContextInternal caller = ContextInternal.current();
    return caller == null ? Promise.promise() : caller.promise();
  }

  /** The same outcome on the caller's context. */
  static <T> Future<T> toCaller(Future<T> future) {
    Promise<T> promise = promise();
    future.onComplete(promise);
    return CallSite.mark(promise.future());
  }

  /**
   * The context on which streams deliver to the caller: its own, or this one if it has none.
   *
   * @throws IllegalStateException inside a machine's command or query, which may open no stream
   */
  ContextInternal contextOfCaller() {
    MachineThreads.refuseCall();
    ContextInternal caller = ContextInternal.current();
    return caller == null ? context : caller;
  }

  /** Runs an action later on the caller's context. */
  long after(long millis, Runnable action) {
    return vertx.setTimer(Math.max(1, millis), timer -> action.run());
  }

  void cancel(long timer) {
    vertx.cancelTimer(timer);
  }

  /** Waits on the caller's context. */
  Future<Void> pause(Backoff backoff) {
    return vertx.timer(backoff.nextMillis(), TimeUnit.MILLISECONDS).mapEmpty();
  }

  /**
   * Repeats a request until it is answered, while {@code wanted} and while the client is open. The
   * request must be safe to repeat. Must be called on a context, and retries on it.
   */
  <T> Future<T> retry(Supplier<Future<T>> request, BooleanSupplier wanted) {
    Promise<T> promise = Promise.promise();
    attempt(request, wanted, Backoff.ofFailures(), promise);
    return promise.future();
  }

  private <T> void attempt(
      Supplier<Future<T>> request, BooleanSupplier wanted, Backoff backoff, Promise<T> promise) {
    request
        .get()
        .onComplete(
            answer -> {
              if (answer.failed()
                  && ClientErrors.isTemporary(answer.cause())
                  && !closed
                  && wanted.getAsBoolean()) {
                pause(backoff).onSuccess(none -> attempt(request, wanted, backoff, promise));
              } else {
                promise.handle(answer);
              }
            });
  }
}
