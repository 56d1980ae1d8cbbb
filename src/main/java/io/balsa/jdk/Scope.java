package io.balsa.jdk;

import io.balsa.client.scope.HeldScope;
import io.balsa.watchdog.InterruptibleTask;
import io.balsa.watchdog.Watchdog;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Gives running work access to the lock or leadership that protects it, and signals when the work
 * should stop. The client releases the lock or leadership when the work has ended.
 *
 * <p>A process that pauses, for example for garbage collection, may learn too late that it has lost
 * the lock. Guard the work's writes with {@link #held} or the {@link #fencingToken}; see {@link
 * Hold}.
 */
public class Scope {
  private final Loop loop;
  private final HeldScope scope;
  private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
  private final Notice<Void> notice;
  private final CountDownLatch latch = new CountDownLatch(1);
  private volatile boolean isListening; // Whether the work listens for its cancellation.
  private volatile InterruptibleTask task; // Null unless a routine runs the work.

  /** Must be called on the loop. */
  Scope(Loop loop, io.balsa.client.Scope scope) {
    this.loop = loop;
    this.scope = (HeldScope) scope;
    this.notice = new Notice<>(cancelled, loop.threads());
    Runnable cancel = new Cancellation();
    loop.addCloseHook(cancel);
    this.scope.onCancellation(
        () -> {
          loop.removeCloseHook(cancel);
          cancel.run();
        });
  }

  /**
   * Cancels the scope when the client closes, or when the lease has expired and the event loop has
   * not reported it.
   */
  private final class Cancellation implements Loop.Timed {
    @Override
    public void run() {
      latch.countDown();
      cancelled.complete(null);
    }

    @Override
    public long check() {
      long millis = remainingMillis();
      if (millis > 0) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
      }
      run();
      return Watchdog.ROUND_NANOS;
    }
  }

  private long remainingMillis() {
    return scope.remainingMillis();
  }

  /** Returns the fencing token, which is larger for each later holder. */
  public long fencingToken() {
    return scope.fencingToken();
  }

  /** Returns a transaction condition that is true as long as the lock or leadership is held. */
  public Condition held() {
    return new Condition(scope.held());
  }

  /**
   * Returns whether the work should stop. That is the case if the lock or leadership may have been
   * lost, if a job has exceeded its timeout, or if the {@link Routine} or client is being closed.
   * This method sends no request.
   */
  public boolean isCancelled() {
    if (loop.isClosed() || cancelled.isDone() || remainingMillis() <= 0) {
      scope.markCancellationObserved();
    }
    return scope.isCancelled();
  }

  /** Returns a stage that completes when the work should stop, or has ended. */
  public CompletionStage<Void> cancelled() {
    isListening = true;
    return notice.stage();
  }

  /**
   * Waits until the work should stop. This suits work that starts something, and stops it in a
   * {@code finally} block.
   *
   * <p>A {@link Routine} interrupts its thread on cancellation. On that thread, this method
   * consumes the interrupt and returns normally, so the clean-up that follows is not interrupted.
   *
   * @throws InterruptedException if something else interrupts the thread
   */
  public void awaitCancellation() throws InterruptedException {
    EventLoops.refuseToBlock();
    isListening = true;
    InterruptibleTask own = task;
    if (own == null || !own.isOnCurrentThread()) {
      latch.await();
      return;
    }
    try {
      latch.await();
    } catch (InterruptedException e) {
      // The routine's interrupt always comes after the latch has opened.
      if (latch.getCount() > 0) {
        throw e;
      }
    }
    own.end();
  }

  /** Notes the routine's task, which is interrupted when this scope is cancelled. */
  void runsAs(InterruptibleTask routineTask) {
    task = routineTask;
  }

  /** Runs the work on this thread, and notes whether it knew of a cancellation when it ended. */
  static <S extends Scope, E extends Exception> void run(S scope, Work<S, E> work) throws E {
    Scope own = scope;
    boolean hasReturned = false;
    own.scope.call().enterThread();
    try {
      work.run(scope);
      hasReturned = true;
    } finally {
      own.scope.call().leaveThread();
      if (own.latch.getCount() == 0 && (own.isListening || !hasReturned)) {
        own.scope.markCancellationObserved();
      }
    }
  }

  /**
   * Records that the work was interrupted, and so may have stopped early however it has returned.
   * An interrupt that is still pending does not count if it came from the work's own close, because
   * work that closes its routine or store has decided that it is finished.
   */
  void noteInterrupt(boolean isConsumed) {
    if (isConsumed || scope.wasCancelledByTimeout() || !scope.call().isClosedByWork()) {
      scope.markCancellationObserved();
    }
  }

  /** Notes that the current thread closes the routine that runs this scope's work. */
  void noteClose() {
    scope.call().noteClose();
  }

  /** Runs a quick action on the loop when this scope is cancelled, or at once if it already is. */
  @SuppressWarnings("FutureReturnValueIgnored") // The action does not fail.
  void onCancellation(Runnable action) {
    cancelled.thenRun(action);
  }
}
