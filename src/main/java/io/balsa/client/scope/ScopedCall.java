package io.balsa.client.scope;

import io.balsa.client.RefusedException;
import io.balsa.client.core.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;

/**
 * One scoped call, or one round of a routine, as a shutdown sees it: it waits for its hold, is at
 * work, and ends. Its owner calls {@link #beginWork} before the work, and {@link #end} whatever
 * happens. Any thread.
 */
public final class ScopedCall {
  private final String name;
  private final Promise<RefusedException> cancelled = Promise.promise();
  private final Promise<Void> idle = Promise.promise();
  private final Promise<Void> abandoned = Promise.promise();
  private final Promise<Void> ended = Promise.promise();
  private final AtomicReference<Thread> worker = new AtomicReference<>(); // Null for none.
  private volatile Runnable wake = () -> {}; // Ends the last pause.
  private boolean hasBegun; // This and the next two are guarded by this.
  private RefusedException cancellation;
  private boolean isOverdue;

  ScopedCall(String name) {
    this.name = name;
  }

  /** For the log, such as {@code job=billing}. */
  String name() {
    return name;
  }

  /** Gives the reason when the call should stop waiting for its hold, or its work should stop. */
  public Future<RefusedException> cancelled() {
    return cancelled.future();
  }

  /**
   * Completes {@code over} after this time, or when the call is cancelled, unless something else
   * does so first. On the scheduler; one pause at a time.
   */
  Future<Void> pause(Scheduler scheduler, long millis, Promise<Void> over) {
    Scheduler.Pending timer = scheduler.after(millis, over::tryComplete);
    return await(scheduler, over).andThen(none -> timer.cancel());
  }

  /** As {@link #pause}, but without a timer. */
  Future<Void> await(Scheduler scheduler, Promise<Void> over) {
    wake = () -> scheduler.run(over::tryComplete);
    if (cancellation() != null) {
      wake.run();
    }
    return over.future();
  }

  /** Why it is cancelled; null if it is not. */
  public synchronized RefusedException cancellation() {
    return cancellation;
  }

  /** Returns false if the call is cancelled; its work must not run then. */
  public synchronized boolean beginWork() {
    hasBegun |= cancellation == null;
    return cancellation == null;
  }

  /** The work's code runs on the current thread, until {@link #leaveThread}. */
  public void enterThread() {
    worker.set(Thread.currentThread());
  }

  public void leaveThread() {
    worker.compareAndSet(Thread.currentThread(), null);
  }

  /** The work needs its hold no more. */
  void endWork() {
    idle.tryComplete();
  }

  /** The call has its outcome. */
  public void end() {
    endWork();
    ended.tryComplete();
  }

  Future<Void> ended() {
    return ended.future();
  }

  boolean runsOnThisThread() {
    return Thread.currentThread().equals(worker.get());
  }

  /** Completes when there is no work to wait for. */
  Future<Void> cancel(RefusedException why) {
    boolean isAwaited;
    synchronized (this) {
      cancellation = cancellation == null ? why : cancellation;
      isAwaited = hasBegun && !isOverdue;
    }
    cancelled.tryComplete(why);
    wake.run();
    if (isExiting()) {
      endWork();
    }
    return isAwaited ? idle.future() : Future.succeededFuture();
  }

  /**
   * Work that has called {@code System.exit} never ends, so a shutdown hook must not wait for it.
   */
  boolean isExiting() {
    Thread thread = worker.get();
    return thread != null
        && Arrays.stream(thread.getStackTrace())
            .anyMatch(
                frame ->
                    frame.getClassName().equals("java.lang.Shutdown")
                        && frame.getMethodName().equals("exit"));
  }

  synchronized boolean isAtWork() {
    return hasBegun && !idle.future().isComplete();
  }

  /** Nobody waits for its work from now on. Returns true once, and only if it is at work. */
  synchronized boolean becomeOverdue() {
    boolean isNewlyOverdue = isAtWork() && !isOverdue;
    isOverdue = true;
    return isNewlyOverdue;
  }

  /** Releases the hold although the work has not ended. */
  void abandon() {
    abandoned.tryComplete();
  }

  Future<Void> abandoned() {
    return abandoned.future();
  }
}
