package io.balsa.client.scope;

import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.balsa.client.lock.HeldLock;
import io.balsa.client.scope.HoldState.Cancellation;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Keeps the {@link HoldState} of one request for a lock, permit or leadership, and performs what
 * that state calls for. Every API reports its events here, and a shutdown cancels and awaits the
 * holder here. The creator must call {@link #end} whatever happens.
 *
 * <p>This class is thread-safe. Methods that send a request must be called on an event loop.
 */
public final class Acquisition {
  private static final long THREAD_CHECK_MILLIS = 100;

  private final ClientContext clientContext;
  private final String name;
  private final Holder holder = new Holder();
  private final Promise<RefusedException> cancelled = Promise.promise();
  private final Promise<Void> alarm = Promise.promise();
  private final Promise<Void> idle = Promise.promise();
  private final Promise<Void> ended = Promise.promise();
  private volatile HoldState state; // Written while holding "this".
  private volatile HeldLock lock; // Null until the grant.
  private volatile Runnable wake = () -> {}; // Ends the latest pause() or await().
  private volatile Future<?> withdrawn; // Null unless the caller can withdraw the request.
  private Runnable abandonment = () -> {}; // Confined to the scheduler.

  Acquisition(ClientContext clientContext, String name, HoldState initial) {
    this.clientContext = clientContext;
    this.name = name;
    this.state = initial;
  }

  /** Returns the name for log messages, such as {@code job=billing}. */
  String name() {
    return name;
  }

  public Holder holder() {
    return holder;
  }

  /** Returns the granted lock. Release it only through this class. */
  public HeldLock lock() {
    return lock;
  }

  /**
   * Returns the state, after it has checked the lease's clock. The lease's own timer may be late,
   * because the process has paused or the event loop is stalled.
   */
  public HoldState state() {
    if (state.reliesOnLease()) {
      if (clientContext.isClosed()) {
        lose(clientContext.closedError());
      } else if (lock.remainingMillis() <= 0) {
        lose(lock.expiry());
        onScheduler(lock::expire); // A renewal that arrives at this moment must not keep the key.
      }
    }
    return state;
  }

  private HoldState report(UnaryOperator<HoldState> event) {
    HoldState next;
    synchronized (this) {
      next = event.apply(state);
      state = next;
    }
    if (next.stop() != null || next.loss() != null) {
      alarm.tryComplete();
    }
    return next;
  }

  private void signalIfIdle() {
    if (state.isIdle()) {
      idle.tryComplete();
    }
  }

  /** Runs an action on the client's scheduler, unless its event loop has ended. */
  void onScheduler(Runnable action) {
    try {
      clientContext.scheduler().run(action);
    } catch (RejectedExecutionException loopHasEnded) {
      // The client has ended with its event loop, so its leases expire.
    }
  }

  // ---- The wait

  /** Withdraws the request when the future completes, unless the work has begun by then. */
  void withdrawOn(Future<?> callerHasGivenUp) {
    withdrawn = callerHasGivenUp;
    callerHasGivenUp.onComplete(none -> withdraw(ClientErrors.withdrawn()));
  }

  /** Ends the wait for the lock, unless the holder has received it by then. */
  void withdraw(RefusedException why) {
    onScheduler(() -> cancel(now -> now.withdrawn(at(why))));
  }

  /** Returns whether the caller has given up, even if the scheduler has not noticed that yet. */
  boolean isWithdrawn() {
    return withdrawn != null && withdrawn.isComplete();
  }

  /** Returns the cancellation in place of a failure that only says that the wait has ended. */
  Throwable explain(Throwable failure) {
    RefusedException why = cancellation();
    return why != null && ClientErrors.is(failure, ErrorKinds.LOCK_TIMEOUT) ? why : failure;
  }

  /**
   * Completes {@code over} after the given time or at a cancellation, unless something else
   * completes it first. Only one pause may be active at a time. Must be called on the scheduler.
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

  void grant(HeldLock granted) {
    lock = granted;
    report(HoldState::granted);
    granted
        .keyEnded()
        .onComplete(
            (none, failure) ->
                lose(
                    failure instanceof BalsaException known ? known : clientContext.closedError()));
  }

  /** Hands the granted lock to its work or holder. Returns false if they must not use it. */
  boolean receive() {
    state();
    return report(HoldState::received).isHeld();
  }

  // ---- The holder

  public void beginWork() {
    report(HoldState::workBegan);
  }

  public void endWork() {
    report(HoldState::workEnded);
    signalIfIdle();
  }

  /** Notes that the holder has a future that completes when it must stop. */
  public void listen() {
    report(HoldState::listened);
  }

  /** Tells the holder whether it may go on. */
  public boolean poll() {
    state();
    return report(HoldState::polled).isHeld();
  }

  public void noteInterrupt(boolean isConsumed) {
    report(now -> now.interrupted(isConsumed));
  }

  /** Ends the holder's use. The caller must then call {@link #release}. */
  public void letGo() {
    state();
    report(HoldState::unlocked);
  }

  /** Deletes the lock's key, unless the holder or a transaction still needs the lock. */
  public Future<Void> release() {
    Future<Void> deleted = state.isReleased() ? lock.unlock() : Future.succeededFuture();
    signalIfIdle(); // A close need not wait for the deletion, because it revokes the lease.
    return deleted;
  }

  Future<Void> unlock() {
    letGo();
    return release();
  }

  /** Returns whether the caller must downgrade the lock now. */
  public boolean requestDowngrade() {
    return report(HoldState::downgraded).isDowngraded();
  }

  public void joinTransaction() {
    report(HoldState::transactionJoined);
  }

  public void retake(boolean isRead) {
    report(now -> now.retaken(isRead));
  }

  /** Returns the new state, which tells whether the caller must release or downgrade the lock. */
  public HoldState endTransaction() {
    state();
    return report(HoldState::transactionEnded);
  }

  // ---- Stops

  /** Completes, on any thread, when the holder must stop or turns out to have lost the lock. */
  public Future<Void> alarm() {
    return alarm.future();
  }

  public void lose(BalsaException why) {
    report(now -> now.lost(why));
    signalIfIdle();
  }

  void timeOut() {
    report(HoldState::timedOut);
  }

  /** Asks the holder to stop, or ends the wait for the lock. Must be called on the scheduler. */
  void cancel(RefusedException why) {
    Cancellation next = at(why);
    cancel(now -> now.cancelled(next, holder.isClosedByWork()));
  }

  private void cancel(UnaryOperator<HoldState> event) {
    Cancellation first = report(event).cancellation();
    if (first != null) {
      boolean isNew = cancelled.tryComplete(first.why());
      wake.run();
      releaseIfDeserted(isNew);
    }
  }

  private Cancellation at(RefusedException why) {
    return new Cancellation(why, clientContext.scheduler().nanos());
  }

  private void releaseIfDeserted(boolean keepsChecking) {
    if (holder.isGone()) {
      report(HoldState::deserted);
    } else if (keepsChecking && holder.isThread() && state.isAtWork()) {
      clientContext.scheduler().after(THREAD_CHECK_MILLIS, () -> releaseIfDeserted(true));
    }
    release();
  }

  /** Completes on the scheduler with the first cancellation. */
  Future<RefusedException> cancelled() {
    return cancelled.future();
  }

  /** Returns the first cancellation, or null. */
  RefusedException cancellation() {
    Cancellation first = state.cancellation();
    return first == null ? null : first.why();
  }

  // ---- Shutdown

  void leaveToVerticle() {
    report(HoldState::leftToVerticle);
  }

  boolean isBackgroundWork() {
    return state.isBackgroundWork();
  }

  /** Returns how long a shutdown waits for the holder after the cancellation. */
  long graceMillis() {
    return state.isBare() && state.isAtWork()
        ? Math.min(lock.ttlMillis(), Shutdown.WORK_MILLIS)
        : Shutdown.WORK_MILLIS;
  }

  /** Returns the time since the first cancellation, which must have happened. */
  long millisSinceCancellation() {
    long nanos = clientContext.scheduler().nanos() - state.cancellation().nanos();
    return TimeUnit.NANOSECONDS.toMillis(nanos);
  }

  /** Returns true only the first time, and only if the holder is still at work. */
  boolean becomeOverdue() {
    return !state.closing().isOverdue() && report(HoldState::overdue).isAtWork();
  }

  boolean needsLease() {
    return state.needsLease();
  }

  /** Stops renewing the lease of a bare lock whose holder has outlasted a close. */
  void letExpire() {
    if (report(HoldState::outwaited).phase() == HoldState.Phase.EXPIRING) {
      lock.letExpire(cancellation());
    }
    signalIfIdle();
  }

  /** Sets the action with which the owner stops waiting for its work, and releases the lock. */
  void onAbandonment(Runnable action) {
    abandonment = action;
  }

  /** Takes the lock from the work of an undeployed verticle, as if its lease had expired. */
  void abandon() {
    lose(cancellation());
    abandonment.run();
  }

  /** Completes when there is no work to wait for, because it has ended or will never begin. */
  Future<Void> idle() {
    return idle.future();
  }

  /** Marks the request as finished, once its outcome is known. */
  void end() {
    report(HoldState::workEnded);
    idle.tryComplete();
    ended.tryComplete();
  }

  public Future<Void> ended() {
    return ended.future();
  }
}
