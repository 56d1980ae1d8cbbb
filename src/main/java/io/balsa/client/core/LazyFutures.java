package io.balsa.client.core;

import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * Observes a long-lived future without leaving listeners on it.
 *
 * <p>That needs a package that Vert.x does not export on the module path. Without the export, each
 * observer stays a listener until the future completes.
 */
public final class LazyFutures {
  private static final boolean IS_EXPORTED =
      Future.class
          .getModule()
          .isExported(
              Future.class.getPackageName() + ".impl.future", LazyFutures.class.getModule());

  private LazyFutures() {}

  /** Returns the source's outcome on the caller's context, with the caller's stack trace. */
  static <T> Future<T> ofCaller(Future<T> source, Scheduler scheduler) {
    if (IS_EXPORTED) {
      return LazyFuture.ofCaller(source, scheduler);
    }
    Promise<T> promise = VertxScheduler.promiseOfCaller();
    source.onComplete(promise);
    return CallSite.mark(scheduler.forApplication(promise.future()));
  }

  /** Adds a listener to a future. Any thread may cancel the result to remove the listener. */
  public static <T> Scheduler.Pending listen(Future<T> future, Completable<T> listener) {
    if (IS_EXPORTED) {
      return LazyFuture.listen(future, listener);
    }
    future.onComplete(listener);
    return Scheduler.Pending.NONE;
  }
}
