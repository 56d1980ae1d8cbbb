package io.balsa.client.core;

import io.balsa.bus.MachineThreads;
import io.balsa.client.RefusedException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The scheduler to which the state of one client is confined, and whether that client is closed.
 */
public final class ClientContext {
  private final Scheduler scheduler;
  private final List<Object> retained = new ArrayList<>(1);
  private volatile boolean closed; // Written on the scheduler, read by any thread.
  private volatile RefusedException failure; // Likewise.

  /** Of an open client. Several clients may share a scheduler. */
  public ClientContext(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Keeps an object reachable for as long as this context is. */
  public void retain(Object owner) {
    retained.add(owner);
  }

  public Scheduler scheduler() {
    return scheduler;
  }

  public boolean isClosed() {
    return closed;
  }

  public void close() {
    closed = true;
  }

  /** Closes the client because it cannot go on. */
  public void fail(RefusedException why) {
    failure = why;
    closed = true;
  }

  /** Why the client was aborted; null while it is open, and after an ordinary close. */
  public RefusedException failure() {
    return failure;
  }

  /** The refusal of a client that is closed. */
  public RefusedException closedError() {
    return failure == null ? ClientErrors.closed() : failure;
  }

  /** Begins a call of the application on its own thread, if the client is open. */
  public <T> Future<T> admit(Supplier<Future<T>> call) {
    return guardCall(() -> closed ? onCaller(Future.failedFuture(closedError())) : call.get());
  }

  /** Does work on the scheduler, if the client is open. Completes on the caller's context. */
  public <T> Future<T> call(Supplier<Future<T>> work) {
    return release(() -> closed ? Future.failedFuture(closedError()) : work.get());
  }

  /** As {@link #call}, for work that releases something and so also runs in a closed client. */
  public <T> Future<T> release(Supplier<Future<T>> work) {
    return guardCall(
        () -> {
          Promise<T> promise = promise();
          try {
            scheduler.run(
                () -> Future.succeededFuture().compose(none -> work.get()).onComplete(promise));
          } catch (RejectedExecutionException loopHasEnded) {
            if (failure == null) {
              throw loopHasEnded;
            }
            promise.fail(failure);
          }
          return promise.future();
        });
  }

  /** Every call of the application passes here. */
  private <T> Future<T> guardCall(Supplier<Future<T>> call) {
    return MachineThreads.isCurrent()
        ? Future.failedFuture(MachineThreads.callRefused())
        : CallSite.mark(scheduler.forApplication(call.get()));
  }

  /** A promise whose future completes on the caller's context, if the caller has one. */
  public static <T> Promise<T> promise() {
    return VertxScheduler.promiseOfCaller();
  }

  /** The same outcome on the caller's context, and with the caller's stack trace. */
  public <T> Future<T> toCaller(Future<T> future) {
    return CallSite.mark(scheduler.forApplication(onCaller(future)));
  }

  private static <T> Future<T> onCaller(Future<T> future) {
    Promise<T> promise = promise();
    future.onComplete(promise);
    return promise.future();
  }

  /**
   * The scheduler on which streams deliver to the caller: its own, if it has one.
   *
   * @throws IllegalStateException inside a machine's command or query, which may open no stream
   */
  public Scheduler schedulerOfCaller() {
    MachineThreads.refuseCall();
    return scheduler.ofCaller();
  }

  /**
   * As {@link Retry#until}, on the scheduler, while the client is open and the result is wanted.
   */
  public <T> Future<T> retry(Supplier<Future<T>> request, BooleanSupplier isWanted) {
    return Retry.until(
        scheduler, Deadline.NEVER, cause -> !closed && isWanted.getAsBoolean(), request);
  }
}
