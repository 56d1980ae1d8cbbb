package io.balsa.client.core;

import io.vertx.core.Future;
import java.util.function.Consumer;
import java.util.function.Function;

/** Starts the calls that a timeout on their future withdraws. */
public final class LazyFutures {
  private LazyFutures() {}

  /** See {@link WithdrawableFuture#of}. */
  public static <T> Future<T> withdrawable(
      Function<Future<Void>, Future<T>> call, Consumer<T> release) {
    return WithdrawableFuture.of(call, release);
  }
}
