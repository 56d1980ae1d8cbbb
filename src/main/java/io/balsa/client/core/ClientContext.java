package io.balsa.client.core;

import io.balsa.bus.MachineThreads;
import io.balsa.client.RefusedException;
import io.balsa.data.Quorum;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Runs one client's work on that client's {@link Scheduler}, and refuses new calls once the client
 * is closed.
 *
 * <p>The client's state is confined to the scheduler, but applications call from any thread. This
 * class moves their calls onto the scheduler, and delivers the results on the caller's Vert.x
 * context.
 */
public final class ClientContext {
  private final Scheduler scheduler;
  private final List<Object> retained = new ArrayList<>(1);
  private volatile boolean closed; // Written on the scheduler, read by any thread.
  private volatile RefusedException failure; // Written on the scheduler, read by any thread.
  private volatile Deadline usualStart; // Null unless a member awaits its first quorum.

  /** Creates the context of an open client. Several clients may share a scheduler. */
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

  /** Records whether this client's embedded member has yet to reach its first quorum. */
  public void setStarting(boolean isStarting) {
    usualStart = isStarting ? Deadline.in(Quorum.USUAL_START_MILLIS, scheduler) : null;
  }

  public boolean isStarting() {
    return usualStart != null;
  }

  /** Whether a call that begins now is expected to fail, because its member has just started. */
  public boolean isInUsualStart() {
    Deadline limit = usualStart;
    return limit != null && !limit.hasPassed();
  }

  public boolean isClosed() {
    return closed;
  }

  public void close() {
    closed = true;
  }

  /** Closes the client because of a fatal error. */
  public void fail(RefusedException why) {
    failure = why;
    closed = true;
  }

  /** Why the client was aborted; null while it is open, and after an ordinary close. */
  public RefusedException failure() {
    return failure;
  }

  /** Returns the exception with which the closed client refuses calls. */
  public RefusedException closedError() {
    return failure == null ? ClientErrors.closed() : failure;
  }

  /** Starts an application's call on the calling thread, unless the client is closed. */
  public <T> Future<T> admit(Supplier<Future<T>> call) {
    return guardCall(() -> closed ? onCaller(Future.failedFuture(closedError())) : call.get());
  }

  /** Does work on the scheduler, if the client is open. Completes on the caller's context. */
  public <T> Future<T> call(Supplier<Future<T>> work) {
    return release(() -> closed ? Future.failedFuture(closedError()) : work.get());
  }

  /** Works like {@link #call}, but also in a closed client. Use it to release resources. */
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

  /**
   * Wraps every application call: refuses it inside a state machine, and otherwise records the
   * caller's stack trace for failures.
   */
  private <T> Future<T> guardCall(Supplier<Future<T>> call) {
    return MachineThreads.isCurrent()
        ? Future.failedFuture(MachineThreads.callRefused())
        : AwaitableFuture.ifVirtual(CallSite.mark(scheduler.forApplication(call.get())));
  }

  /** A promise whose future completes on the caller's context, if the caller has one. */
  public static <T> Promise<T> promise() {
    return VertxScheduler.promiseOfCaller();
  }

  /**
   * Delivers a long-lived future's outcome on the caller's context, with the caller's stack trace.
   * The result retains no memory while it has no listener.
   */
  public <T> Future<T> toCaller(Future<T> future) {
    return LazyFuture.ofCaller(future, scheduler);
  }

  private static <T> Future<T> onCaller(Future<T> future) {
    Promise<T> promise = promise();
    future.onComplete(promise);
    return promise.future();
  }

  /**
   * Returns the scheduler on which streams deliver items to the caller. That is the caller's own
   * scheduler, if it has one.
   *
   * @throws IllegalStateException inside a machine's command or query, which must not open streams
   */
  public Scheduler schedulerOfCaller() {
    MachineThreads.refuseCall();
    return scheduler.ofCaller();
  }

  /**
   * Retries a request with {@link Retry#until} while the client is open and the result is still
   * wanted. Call this on the scheduler.
   */
  public <T> Future<T> retry(Supplier<Future<T>> request, BooleanSupplier isWanted) {
    return Retry.until(
        scheduler, Deadline.NEVER, cause -> !closed && isWanted.getAsBoolean(), request);
  }
}
