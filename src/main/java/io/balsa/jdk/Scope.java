package io.balsa.jdk;

import io.balsa.client.scope.HeldScope;
import io.balsa.watchdog.Watchdog;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The leadership or lock under which work runs. The client releases it when the work has ended.
 *
 * <p>A paused process learns of a loss too late, so guard what the work changes with {@link #held}
 * or the {@link #fencingToken}; see {@link Hold}.
 */
public class Scope {
  private final Loop loop;
  private final HeldScope scope;
  private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
  private final CountDownLatch latch = new CountDownLatch(1);
  private volatile boolean isListening; // The work waits for its cancellation.

  /** Must be called on the loop. */
  Scope(Loop loop, io.balsa.client.Scope scope) {
    this.loop = loop;
    this.scope = (HeldScope) scope;
    Runnable cancel = new Cancellation();
    loop.addCloseHook(cancel);
    this.scope.onCancellation(
        () -> {
          loop.removeCloseHook(cancel);
          cancel.run();
        });
  }

  /** Follows the close of the client, and an expiry that the event loop has not reported. */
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

  /** Returns a condition that lets a transaction succeed only while the hold lasts. */
  public Condition held() {
    return new Condition(scope.held());
  }

  /**
   * Returns whether the work should stop: the hold is lost or may be, or its {@link Routine} or
   * client is being closed. Sends no request.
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
    return loop.threads().stage(cancelled);
  }

  /**
   * Waits until the work should stop. This suits work that starts something, and stops it in a
   * {@code finally} block.
   *
   * @throws InterruptedException if interrupted, as the thread of a {@link Routine} is at that time
   */
  public void awaitCancellation() throws InterruptedException {
    EventLoops.refuseToBlock();
    isListening = true;
    latch.await();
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

  /** The work has consumed the interrupt that cancelled it. */
  void noteInterrupt() {
    scope.markCancellationObserved();
  }

  /** Runs a quick action on the loop when it is cancelled; at once if it is. */
  @SuppressWarnings("FutureReturnValueIgnored") // The action does not fail.
  void onCancellation(Runnable action) {
    cancelled.thenRun(action);
  }
}
