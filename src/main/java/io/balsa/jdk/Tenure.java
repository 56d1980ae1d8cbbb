package io.balsa.jdk;

import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.scope.Acquisition;
import io.balsa.client.scope.HoldState;
import io.balsa.transaction.SpringTransaction;
import io.balsa.watchdog.Watchdog;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The JDK API's view of an {@link Acquisition}. It reports what only this API can see: that its
 * store has closed, and, from the watchdog, that the lease is overdue while the event loop is
 * stalled or dead.
 *
 * <p>It does not refer to the application's {@link Hold}, so that the client can notice when the
 * application has dropped the hold. This class is thread-safe.
 */
class Tenure implements Loop.Timed {
  final Loop loop;
  final Acquisition acquisition;
  private Notice<BalsaException> notice; // Null until the holder asks. Guarded by this.

  /** Must be called on the loop. */
  Tenure(Loop loop, Acquisition acquisition) {
    this.loop = loop;
    this.acquisition = acquisition;
    loop.addCloseHook(this);
    acquisition.ended().onComplete((none, _) -> loop.removeCloseHook(this));
  }

  @Override
  public final void run() {
    acquisition.lose(loop.closedError());
  }

  @Override
  public long check() {
    return state().reliesOnLease()
        ? TimeUnit.MILLISECONDS.toNanos(acquisition.lock().remainingMillis())
        : Watchdog.ROUND_NANOS;
  }

  final HoldState state() {
    if (loop.isClosed()) {
      run();
    }
    return acquisition.state();
  }

  /** Tells the holder whether it may go on. */
  final boolean poll() {
    state();
    return acquisition.poll();
  }

  /** Returns why the holder had to stop. A closed loop knows the cause better than its client. */
  final BalsaException reason() {
    BalsaException why = state().reason();
    return why.kind().equals(ErrorKinds.CLIENT_CLOSED) && loop.isClosed()
        ? loop.closedError()
        : why;
  }

  final CompletionStage<BalsaException> lost() {
    acquisition.listen();
    return notice().stage();
  }

  private synchronized Notice<BalsaException> notice() {
    if (notice == null) {
      CompletableFuture<BalsaException> lost = new CompletableFuture<>();
      notice = new Notice<>(lost, loop.threads());
      acquisition.alarm().onComplete((none, _) -> lost.complete(reason()));
    }
    return notice;
  }

  final void checkNotLost(String name) {
    if (state().loss() != null) {
      throw lostError(name);
    }
  }

  /** Throws if the store is closing, and the work would not be part of a running one. */
  final void checkAdmitsWork() {
    if (!state().admitsWork()) {
      throw Call.unchecked(reason(), new Throwable());
    }
  }

  final LockLostException lostError(String name) {
    return new LockLostException(name, acquisition.lock().fencingToken(), reason());
  }

  /** Ends the holder's use of the lock. */
  void letGo() {
    state();
    acquisition.letGo();
  }

  /** Starts the release, if it is due. The result is not for the application. */
  final CompletableFuture<Void> release() {
    return state().isReleased()
        ? loop.release(acquisition::release)
        : CompletableFuture.completedFuture(null);
  }

  /** Releases a lock that its caller has never received. */
  final void discard(boolean isScoped) {
    letGo();
    var _ = release();
    if (isScoped) {
      loop.run(acquisition::endWork);
    }
  }

  /** Returns whether the caller must {@link #downgrade} now. */
  boolean requestDowngrade() {
    return acquisition.requestDowngrade();
  }

  /** Starts a downgrade that the state allows. The result is not for the application. */
  final CompletableFuture<Void> downgrade() {
    return loop.write(0, acquisition.lock()::downgrade).send();
  }

  /** Lets the current thread's Spring transaction keep the lock, if it is exclusive. */
  void joinTransaction() {}

  /**
   * Works like {@link #joinTransaction} for the transaction of another thread, if it is still open.
   */
  void join(SpringTransaction transaction, Thread thread) {}
}
