package io.balsa.jdk;

import io.balsa.client.ErrorKinds;
import io.balsa.client.core.ClientErrors;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;

/**
 * Runs the steps of one {@link Delivery} on the thread that waits for its subscription, and on
 * Balsa's threads once that wait has ended. On another thread, the listener could wait for a
 * monitor or a class initialization that the caller holds, while the caller waits for the listener.
 */
final class CallerThread implements Executor {
  private static final int CLIENT_CLOSED_REQUEST = 499;

  @SuppressWarnings("UnnecessaryLambda") // It is recognized by its identity.
  private static final Runnable WAKE_UP = () -> {};

  private final Thread thread = Thread.currentThread();
  private final Loop loop;
  // Holds at most one step of the delivery, one value to decode, and the wake-up.
  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  private boolean hasReturned; // Guarded by this.

  private CallerThread(Loop loop) {
    this.loop = loop;
  }

  /**
   * Sends a call, and blocks as {@link Call#get} does.
   *
   * @param opening creates the call, whose delivery must use the given executor
   */
  static <T extends Subscription> T subscribe(Loop loop, Function<Executor, Call<T>> opening) {
    CallerThread caller = new CallerThread(loop);
    Call<T> call = opening.apply(caller);
    EventLoops.refuseToBlock();
    return caller.runUntil(call.send());
  }

  private <T> T runUntil(CompletableFuture<T> outcome) {
    try {
      var _ = outcome.whenComplete((_, _) -> tasks.add(WAKE_UP));
      while (!outcome.isDone()) {
        tasks.take().run();
        if (loop.isClosed()) { // The delivery now skips its items, so the load would be incomplete.
          outcome.completeExceptionally(loop.closedError());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      outcome.completeExceptionally(
          ClientErrors.refused(
              CLIENT_CLOSED_REQUEST, ErrorKinds.INTERRUPTED, "the thread was interrupted"));
    } finally {
      outcome.cancel(false); // Abandons the call after an error such as a stack overflow.
      handOver();
    }
    return Call.join(outcome);
  }

  private synchronized void handOver() {
    hasReturned = true;
    tasks.stream().filter(task -> !task.equals(WAKE_UP)).forEach(loop.threads()::deliver);
    tasks.clear();
  }

  boolean isCurrent() {
    return Thread.currentThread().equals(thread);
  }

  @Override
  public synchronized void execute(Runnable task) {
    if (hasReturned) {
      loop.threads().deliver(task);
    } else {
      tasks.add(task);
    }
  }
}
