package io.balsa.bus;

import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Handler;

/**
 * Creates success and failure handlers for {@link Future#andThen(Handler)}, for side effects that
 * must happen before the next stage of a future chain.
 *
 * <p>{@code onSuccess} and {@code onFailure} do not guarantee that order. If another thread
 * completes the future while the chain is being built, their handlers are queued, but the next
 * stage runs at once.
 */
public final class Steps {
  private Steps() {}

  public static <T> Handler<AsyncResult<T>> ifSucceeded(Handler<? super T> step) {
    return outcome -> {
      if (outcome.succeeded()) {
        step.handle(outcome.result());
      }
    };
  }

  public static <T> Handler<AsyncResult<T>> ifFailed(Handler<Throwable> step) {
    return outcome -> {
      if (outcome.failed()) {
        step.handle(outcome.cause());
      }
    };
  }
}
