package io.balsa.client.core;

import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Observes a long-lived future without leaving listeners on it, and notices when a caller gives up
 * on a future.
 *
 * <p>Both need a package that Vert.x does not export on the module path. Without the export, each
 * observer stays a listener until the future completes, and only RxJava withdraws a call.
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

  /**
   * Starts a call that waits for a lock, and that a timeout on the returned future withdraws.
   *
   * @param call gets a future that completes, on any thread, if the caller gives up
   * @param release releases a lock that is granted after that; null if the result is no lock
   */
  public static <T> Future<T> withdrawable(
      Function<Future<Void>, Future<T>> call, Consumer<T> release) {
    return IS_EXPORTED
        ? WithdrawableFuture.of(call, release)
        : call.apply(CallCancellation.current());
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
