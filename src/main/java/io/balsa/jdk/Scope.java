package io.balsa.jdk;

import io.balsa.client.scope.Acquisition;
import io.balsa.client.scope.HeldScope;
import io.balsa.watchdog.InterruptibleTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;

/**
 * Gives running work access to the lock or leadership that protects it, and signals when the work
 * should stop. The client releases the lock or leadership when the work has ended.
 *
 * <p>A process that pauses, for example for garbage collection, may learn too late that it has lost
 * the lock. Guard the work's writes with {@link #held} or the {@link #fencingToken}; see {@link
 * Hold}.
 */
public class Scope {
  private final HeldScope scope;
  private final Tenure tenure;
  private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
  private final Notice<Void> notice;
  private final CountDownLatch latch = new CountDownLatch(1);
  private volatile InterruptibleTask task; // Null unless a routine runs the work.

  /** Must be called on the loop. */
  Scope(Loop loop, HeldScope scope) {
    this.scope = scope;
    this.tenure = new Tenure(loop, scope.acquisition());
    this.notice = new Notice<>(cancelled, loop.threads());
    scope.acquisition().alarm().onComplete(none -> cancel()); // This needs no event loop.
    scope.onCancellation(this::cancel);
  }

  private void cancel() {
    latch.countDown();
    cancelled.complete(null);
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
    return !tenure.poll();
  }

  /** Returns a stage that completes when the work should stop, or has ended. */
  public CompletionStage<Void> cancelled() {
    scope.acquisition().listen();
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
    scope.acquisition().listen();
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

  /**
   * Runs the work on this thread, and judges it.
   *
   * @param task is interrupted when the scope is cancelled; null unless a routine runs the work
   */
  static <S extends Scope, E extends Exception> void run(
      S scope, Work<S, E> work, InterruptibleTask task) throws E {
    Scope own = scope;
    Acquisition acquisition = own.scope.acquisition();
    own.task = task;
    boolean hasThrown = true;
    Thread outer = acquisition.holder().enterThread();
    try {
      work.run(scope);
      hasThrown = false;
    } finally {
      acquisition.holder().leaveThread(outer);
      if (task != null) {
        boolean isPending = task.end();
        if (task.wasInterrupted()) {
          acquisition.noteInterrupt(/* isConsumed= */ !isPending);
        }
      }
      own.scope.judge(hasThrown);
    }
  }

  Acquisition acquisition() {
    return scope.acquisition();
  }

  /** Notes that the current thread closes the routine that runs this scope's work. */
  void noteClose() {
    scope.acquisition().holder().noteCloseByWork();
  }

  /**
   * Runs a quick action on any thread when this scope is cancelled, or at once if it already is.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // The action does not fail.
  void onCancellation(Runnable action) {
    cancelled.thenRun(action);
  }
}
