package io.balsa.client.recipe;

import io.balsa.client.core.Scheduler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Runs the constructors of an observer's typed values on an executor. */
final class Decoding {
  private Decoding() {}

  /**
   * Decodes, and passes the result on to the scheduler. A test store waits for that.
   *
   * @param then gets the result, or an exception whose cause the decoding has thrown
   */
  static <R> void run(
      Scheduler scheduler, Executor decoder, Supplier<R> decode, BiConsumer<R, Throwable> then) {
    Scheduler.Pending work =
        scheduler.hooks().workBegan("a typed value's constructor", () -> true, _ -> false);
    var _ =
        CompletableFuture.supplyAsync(decode, decoder)
            .whenComplete((result, failure) -> scheduler.later(() -> then.accept(result, failure)))
            .whenComplete((_, _) -> work.cancel());
  }
}
