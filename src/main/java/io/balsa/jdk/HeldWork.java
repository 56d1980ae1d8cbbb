package io.balsa.jdk;

import io.balsa.client.BalsaException;
import io.balsa.client.core.WithdrawableStage;
import io.balsa.client.scope.ScopedCall;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Runs the application's blocking or asynchronous work while a {@link FencedLock} is held. Closing
 * the {@link BalsaStore} cancels the work and waits for it to end. A {@link ScopedCall} tracks the
 * work for that purpose.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Every outcome reaches the returned stage.
final class HeldWork {
  private HeldWork() {}

  /** Runs the work on this thread, unless the call is cancelled. The caller releases the lock. */
  static <T, E extends Exception> T run(ScopedCall call, Hold hold, Computation<Hold, T, E> work)
      throws E {
    if (!call.beginWork()) {
      throw Call.unchecked(call.cancellation(), new Throwable());
    }
    call.cancelled().onSuccess(hold.tenure()::cancel);
    call.enterThread();
    try {
      return work.call(hold);
    } finally {
      call.leaveThread();
    }
  }

  /**
   * Throws if the work noticed its cancellation. Such work may have stopped early, so its result
   * does not count.
   */
  static void checkNotCancelled(String name, Hold hold) {
    Optional<BalsaException> cause = hold.tenure().knownCancellation();
    if (cause.isPresent()) {
      throw new LockLostException(name, hold.fencingToken(), cause.get());
    }
  }

  /**
   * Runs asynchronous work, releases the lock, and ends the call. The intermediate stages are
   * hidden from the application. If it set a timeout on such a stage, the JDK could skip the
   * stage's function, and the lock would never be released.
   *
   * @param callbacks runs the work, which must not run on the caller's thread even if the lock has
   *     been acquired already
   */
  static <T> CompletionStage<T> runAsync(
      String name,
      ScopedCall call,
      CompletableFuture<Hold> acquired,
      Executor callbacks,
      Function<Hold, ? extends CompletionStage<T>> work) {
    WithdrawableStage<T> result =
        new WithdrawableStage<>(Call.withdrawal(acquired), /* isResultLock= */ false);
    acquired
        .thenComposeAsync(hold -> runAndRelease(name, call, hold, work), callbacks)
        .whenComplete(
            (value, failure) -> {
              // End the call first, because a callback of the result may close the store.
              call.end();
              result.settle(
                  value, failure instanceof CompletionException ? failure.getCause() : failure);
            });
    return result;
  }

  private static <T> CompletionStage<T> runAndRelease(
      String name, ScopedCall call, Hold hold, Function<Hold, ? extends CompletionStage<T>> work) {
    CompletableFuture<T> done =
        CompletableFuture.completedFuture(hold)
            .thenCompose(same -> run(call, hold, work::apply))
            .thenApply(
                value -> {
                  checkNotCancelled(name, hold);
                  return value;
                });
    return done.handle((value, failure) -> hold)
        .thenCompose(Hold::closeAsync)
        .handle((none, notReleasedYet) -> done) // The client retries a failed release.
        .thenCompose(Function.identity())
        .thenApply(
            value -> {
              hold.checkNotLost(name);
              return value;
            });
  }
}
