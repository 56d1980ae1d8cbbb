package io.balsa.jdk;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Runs asynchronous work under a hold. The application gets none of the stages in between: the JDK
 * skips the function of a stage that has timed out, which would leak the hold.
 */
@SuppressWarnings("FutureReturnValueIgnored") // All outcomes end in the result.
final class AsyncScope {
  private AsyncScope() {}

  static <T> CompletionStage<T> run(
      String name,
      CompletableFuture<Hold> acquired,
      Function<Hold, ? extends CompletionStage<T>> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    result.whenComplete((value, failure) -> acquired.cancel(false));
    acquired
        .thenCompose(hold -> runAndRelease(name, hold, work))
        .whenComplete(
            (value, failure) -> {
              if (failure == null) {
                result.complete(value);
              } else {
                result.completeExceptionally(
                    failure instanceof CompletionException ? failure.getCause() : failure);
              }
            });
    return result;
  }

  private static <T> CompletionStage<T> runAndRelease(
      String name, Hold hold, Function<Hold, ? extends CompletionStage<T>> work) {
    CompletableFuture<T> done = CompletableFuture.completedFuture(hold).thenCompose(work);
    return done.handle((value, failure) -> hold)
        .thenCompose(Hold::closeAsync)
        .handle((none, notReleasedYet) -> done) // The client keeps trying.
        .thenCompose(Function.identity())
        .thenApply(
            value -> {
              if (hold.loss().isPresent()) {
                throw new LockLostException(name, hold.fencingToken(), hold.loss().get());
              }
              return value;
            });
  }
}
