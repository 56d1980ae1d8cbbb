package io.balsa.jdk;

import io.balsa.threads.OwnThreads;
import io.balsa.watchdog.Watchdog;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Limits the wait for a member, a client or their routines to stop, in case a shutdown step is lost
 * or hangs.
 *
 * <p>A step can be lost because classes can no longer be loaded, for example after a deployment has
 * overwritten the jar. So the instance is created in advance, and a timeout uses only the JDK and
 * the running {@link Watchdog}: it logs nothing, and throws none of Balsa's exceptions. Long pauses
 * of the process do not count towards the limit.
 */
final class CloseDeadline {
  /** Exceeds the sum of the limits for cancelled work, a shutdown backup and a member's stop. */
  static final CloseDeadline STANDARD = new CloseDeadline(Duration.ofSeconds(75));

  private final Duration limit;

  CloseDeadline(Duration limit) {
    this.limit = limit;
  }

  /**
   * Blocks until the future is complete, throws its failure, and keeps the interrupt status.
   *
   * @throws IllegalStateException if the limit passes first
   */
  @SuppressWarnings("FutureReturnValueIgnored") // The caller has the outcome.
  void join(CompletableFuture<Void> closed) {
    long dueNanos = Watchdog.awakeNanos() + limit.toNanos();
    CountDownLatch done = new CountDownLatch(1);
    closed.whenComplete((none, failure) -> done.countDown());
    boolean isInterrupted = false;
    long leftNanos = limit.toNanos();
    while (!closed.isDone() && leftNanos > 0) {
      try {
        var _ = done.await(Math.min(leftNanos, Watchdog.ROUND_NANOS), TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        isInterrupted = true;
      }
      leftNanos = dueNanos - Watchdog.awakeNanos();
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
    if (!closed.isDone()) {
      throw timeout();
    }
    Call.join(closed);
  }

  /**
   * Keeps the JVM alive for a close that work has begun, and cannot wait for. A client has only
   * daemon threads, so the JVM could exit before the work's success is recorded.
   */
  void keepJvmAlive(CompletableFuture<Void> closed) {
    Runnable wait =
        () -> {
          var _ =
              closed
                  .copy()
                  .exceptionally(_ -> null)
                  .completeOnTimeout(null, limit.toNanos(), TimeUnit.NANOSECONDS)
                  .join();
        };
    // The last store to close would wait for a thread whose name begins with "balsa".
    OwnThreads.keepAlive("close-keep-alive", wait).start();
  }

  /** Returns the outcome as a stage for the application, which fails if the limit passes first. */
  @SuppressWarnings("FutureReturnValueIgnored") // The caller has the outcome.
  CompletionStage<Void> stage(CompletableFuture<Void> closed, CallbackThreads threads) {
    CompletableFuture<Void> stage = threads.stage(closed).toCompletableFuture();
    long dueNanos = Watchdog.awakeNanos() + limit.toNanos();
    Watchdog.Check check =
        () -> {
          long leftNanos = dueNanos - Watchdog.awakeNanos();
          if (leftNanos > 0) {
            return leftNanos;
          }
          threads.deliver(() -> stage.completeExceptionally(timeout()));
          return Watchdog.ROUND_NANOS;
        };
    Watchdog.add(check);
    stage.whenComplete((none, failure) -> Watchdog.remove(check));
    return stage;
  }

  private IllegalStateException timeout() {
    return new IllegalStateException(
        "Balsa has not closed within "
            + limit.toSeconds()
            + " s, and may still hold its threads, ports and data directory: end the process."
            + " Possible causes are a disk that hangs, or a jar that was overwritten while in use");
  }
}
