package io.balsa.bus;

import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the steps that stop a member or a client. A failed step must neither skip the later steps,
 * such as the shutdown backup, nor go unreported. {@link Future#eventually} alone is not enough,
 * because it drops the failure, as Vert.x does with that of a close hook.
 */
public final class StopSteps {
  private static final Logger LOG = LoggerFactory.getLogger(StopSteps.class);

  private StopSteps() {}

  /**
   * Runs a step now, and logs a warning if it fails or throws, even an {@link Error}.
   *
   * @param name says what the step does, such as "close the store"
   * @return succeeds when the step has ended, whatever its outcome
   */
  public static Future<Void> attempt(String name, Supplier<? extends Future<?>> step) {
    return Future.succeededFuture()
        .compose(none -> step.get().<Void>mapEmpty())
        .andThen(logFailure(name))
        .otherwiseEmpty();
  }

  /** Returns a handler for {@link Future#andThen(Handler)} that logs the failure of a step. */
  public static <T> Handler<AsyncResult<T>> logFailure(String name) {
    return Steps.ifFailed(
        failure -> LOG.warn("a step of the stop has failed step=\"{}\"", name, failure));
  }

  /** Works like {@link #attempt}, for a step that has ended when it returns. */
  public static Future<Void> run(String name, Runnable step) {
    return attempt(
        name,
        () -> {
          step.run();
          return Future.succeededFuture();
        });
  }
}
