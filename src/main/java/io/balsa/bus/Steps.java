package io.balsa.bus;

import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Handler;

/**
 * Handlers for {@link Future#andThen(Handler)}, which run before the rest of the chain. Those of
 * {@code onSuccess} and {@code onFailure} may not: if another thread completes the future while the
 * chain is being built, they are queued, and the next stage runs at once.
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
