package io.balsa.client.scope;

import io.balsa.client.ErrorKinds;
import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * Tracks one call that runs application work under a lock, such as {@code withLock} or one run of a
 * job. A shutdown uses it to cancel the call and to wait for the work to end.
 *
 * <p>A call first waits for its lock, then runs the work, and then ends. Its owner must call {@link
 * #beginWork} before the work, and {@link #end} whatever happens. A {@link BareLock} has a call
 * too, whose work is whatever the holder does until the release. This class is thread-safe.
 */
public final class ScopedCall {
  private final String name;
  private final boolean isBare;
  private final LongSupplier nanos;
  private final Promise<RefusedException> cancelled = Promise.promise();
  private final Promise<Void> idle = Promise.promise();
  private final Promise<Void> abandoned = Promise.promise();
  private final Promise<Void> ended = Promise.promise();
  // The thread that is executing the work, or null.
  private final AtomicReference<Thread> worker = new AtomicReference<>();
  private volatile Runnable wake = () -> {}; // Ends the latest pause() or await().
  private volatile Future<?> withdrawn; // Null unless the caller can withdraw the call.
  private volatile boolean isBackgroundWork = true;
  private volatile long graceMillis = Shutdown.WORK_MILLIS;
  private volatile Thread holder; // The only thread that can release a bare lock, or null.
  private volatile boolean isClosedByHolder;
  private boolean hasBegun; // This field and the next four are guarded by "this".
  private RefusedException cancellation;
  private long cancelledNanos;
  private boolean isOverdue;
  private boolean isClosedByWork;

  ScopedCall(String name, boolean isBare, LongSupplier nanos) {
    this.name = name;
    this.isBare = isBare;
    this.nanos = nanos;
  }

  /** Returns the name for log messages, such as {@code job=billing}. */
  String name() {
    return name;
  }

  /**
   * Marks the call as a verticle's {@code withLock}. Such a call may serve an open request, so it
   * may finish while Vert.x closes, until its verticle has stopped.
   */
  void leaveToVerticle() {
    isBackgroundWork = false;
  }

  boolean isBackgroundWork() {
    return isBackgroundWork && !isBare;
  }

  /** Returns whether the call belongs to a {@link BareLock}. */
  boolean isBare() {
    return isBare;
  }

  /** Returns how long a shutdown waits for the work after it has cancelled the call. */
  long graceMillis() {
    return graceMillis;
  }

  /** Completes with the reason when the call should stop waiting for its lock, or stop its work. */
  public Future<RefusedException> cancelled() {
    return cancelled.future();
  }

  /**
   * Completes {@code over} after the given time or when the call is cancelled, unless something
   * else completes it first. Only one pause may be active at a time. Must be called on the client's
   * scheduler.
   */
  Future<Void> pause(Scheduler scheduler, long millis, Promise<Void> over) {
    Scheduler.Pending timer = scheduler.after(millis, over::tryComplete);
    return await(scheduler, over).andThen(none -> timer.cancel());
  }

  /** Waits like {@link #pause}, but without a time limit. */
  Future<Void> await(Scheduler scheduler, Promise<Void> over) {
    wake = () -> scheduler.run(over::tryComplete);
    if (cancellation() != null) {
      wake.run();
    }
    return over.future();
  }

  /** Returns why the call was cancelled, or null if it was not. */
  public synchronized RefusedException cancellation() {
    return cancellation;
  }

  /**
   * Cancels the call when its caller gives up, unless the work has begun. Work that has begun is
   * not disturbed, and keeps its lock. Must be called on the client's scheduler.
   */
  void withdrawOn(Future<?> withdrawn, Scheduler scheduler) {
    this.withdrawn = withdrawn;
    withdrawn.onComplete(none -> scheduler.run(this::cancelUnlessBegun));
  }

  private void cancelUnlessBegun() {
    if (!hasBegun()) {
      cancel(ClientErrors.withdrawn());
    }
  }

  /** Returns the cancellation in place of a failure that only says that the wait has ended. */
  Throwable explain(Throwable failure) {
    RefusedException why = cancellation();
    return why != null && ClientErrors.is(failure, ErrorKinds.LOCK_TIMEOUT) ? why : failure;
  }

  private synchronized boolean hasBegun() {
    return hasBegun;
  }

  /** Returns whether the caller has given up, even if the scheduler has not noticed that yet. */
  boolean isWithdrawn() {
    return withdrawn != null && withdrawn.isComplete();
  }

  /**
   * Marks the work as begun. Returns false if the call is cancelled; the work must then not run.
   */
  public synchronized boolean beginWork() {
    hasBegun |= cancellation == null;
    return cancellation == null;
  }

  /** Works like {@link #beginWork} for a bare lock that has been granted with the given TTL. */
  boolean beginHold(long ttlMillis) {
    graceMillis = Math.min(ttlMillis, Shutdown.WORK_MILLIS);
    return beginWork();
  }

  /** Notes the only thread that can release the bare lock; null if any thread can. */
  public void setHolder(Thread thread) {
    holder = thread;
  }

  Thread holder() {
    return holder;
  }

  /** Notes that the current thread closes the client, and waits for that. */
  void noteCloseByHolder() {
    if (Thread.currentThread().equals(holder)) {
      isClosedByHolder = true;
    }
  }

  /** Returns whether the bare lock's own thread has closed the client, and so given up the lock. */
  public boolean isClosedByHolder() {
    return isClosedByHolder;
  }

  /** Returns whether the bare lock's thread cannot release it, because it waits for the close. */
  boolean isHolderWaitingForClose() {
    return isClosedByHolder || isExiting(holder);
  }

  /** Notes that the work runs on the current thread until {@link #leaveThread}. */
  public void enterThread() {
    worker.set(Thread.currentThread());
  }

  public void leaveThread() {
    worker.compareAndSet(Thread.currentThread(), null);
  }

  /** Notes that the work no longer needs its lock. */
  void endWork() {
    idle.tryComplete();
  }

  /** Marks the call as finished, once its outcome is known. */
  public void end() {
    endWork();
    ended.tryComplete();
  }

  Future<Void> ended() {
    return ended.future();
  }

  /** Returns whether the work's function has been called, and has not returned yet. */
  boolean occupiesThread() {
    return worker.get() != null;
  }

  boolean runsOnThisThread() {
    return runsOn(Thread.currentThread());
  }

  boolean runsOn(Thread thread) {
    return thread.equals(worker.get());
  }

  /**
   * Notes that the current thread closes the call's routine or client. Returns whether that thread
   * is running the work.
   */
  public synchronized boolean noteClose() {
    boolean isCalledByWork = runsOnThisThread();
    isClosedByWork |= isCalledByWork && cancellation == null;
    return isCalledByWork;
  }

  /** Returns whether the work closed its routine or client before anything else cancelled it. */
  public synchronized boolean isClosedByWork() {
    return isClosedByWork;
  }

  /** Cancels the call. Only the first cancellation counts, and starts the work's time to stop. */
  void cancel(RefusedException why) {
    boolean mayWork;
    synchronized (this) {
      if (cancellation == null) {
        cancellation = why;
        cancelledNanos = nanos.getAsLong();
      }
      mayWork = hasBegun;
    }
    cancelled.tryComplete(why);
    wake.run();
    if (!mayWork || isExiting()) {
      endWork();
    }
  }

  /** Completes when there is no work to wait for, because it has ended or will never begin. */
  Future<Void> workEnded() {
    return idle.future();
  }

  /** Returns the time since the first cancellation. The call must have been cancelled. */
  synchronized long millisSinceCancellation() {
    return TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - cancelledNanos);
  }

  /**
   * Returns whether the work has called {@code System.exit}. Such work never ends, so a shutdown
   * hook must not wait for it.
   */
  boolean isExiting() {
    return isExiting(worker.get());
  }

  private static boolean isExiting(Thread thread) {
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

  /**
   * Marks the work as overdue, so that it is reported once. Returns true only the first time, and
   * only if the work is still running.
   */
  synchronized boolean becomeOverdue() {
    boolean isNewlyOverdue = isAtWork() && !isOverdue;
    isOverdue = true;
    return isNewlyOverdue;
  }

  /** Gives up the lock although the work has not ended. */
  void abandon() {
    abandoned.tryComplete();
  }

  Future<Void> abandoned() {
    return abandoned.future();
  }
}
