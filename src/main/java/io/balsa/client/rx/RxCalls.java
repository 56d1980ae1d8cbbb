package io.balsa.client.rx;

import io.balsa.client.core.CallCancellation;
import io.balsa.client.core.LazyFuture;
import io.balsa.client.core.Scheduler;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Single;
import io.reactivex.rxjava3.core.SingleObserver;
import io.reactivex.rxjava3.disposables.Disposable;
import io.reactivex.rxjava3.exceptions.Exceptions;
import io.reactivex.rxjava3.plugins.RxJavaPlugins;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Adapts a method that returns a future to RxJava. Each subscription calls the method once.
 * Disposing the subscription before its result cancels the call through {@link CallCancellation},
 * and releases a resource that arrives nevertheless.
 */
public final class RxCalls {
  private RxCalls() {}

  /** Adapts a call without a result. */
  public static Completable toCompletable(Supplier<Future<Void>> call) {
    return toSingle(call, none -> true).ignoreElement();
  }

  /** Adapts a long-lived future, such as the end of a lease. Only subscriptions listen to it. */
  public static Completable toCompletable(Future<Void> future) {
    return toCompletable(() -> future);
  }

  /** Adapts a call whose result needs no release. */
  public static <T, R> Single<R> toSingle(Supplier<Future<T>> call, Function<T, R> wrap) {
    return toResource(call, wrap, null);
  }

  /**
   * Adapts a call whose result must be released, such as a lock. The result goes either to the
   * observer or to {@code release}, never to both.
   *
   * @param release null if the result needs no release
   */
  public static <T, R> Single<R> toResource(
      Supplier<Future<T>> call, Function<T, R> wrap, Consumer<T> release) {
    return RxJavaPlugins.onAssembly(
        new Single<R>() {
          @Override
          protected void subscribeActual(SingleObserver<? super R> observer) {
            new Subscription<T, R>(observer, wrap, release).start(call);
          }
        });
  }

  /**
   * One observer's call. {@code Single.create} cannot replace this class, because its emitter does
   * not say whether it has delivered or dropped a result.
   */
  private static final class Subscription<T, R> implements Disposable {
    private final SingleObserver<? super R> observer;
    private final Function<T, R> wrap;
    private final Consumer<T> release;
    private final Promise<Void> cancelled = Promise.promise();
    // Set by the outcome or by the disposal, whichever comes first.
    private final AtomicBoolean isSettled = new AtomicBoolean();

    Subscription(SingleObserver<? super R> observer, Function<T, R> wrap, Consumer<T> release) {
      this.observer = observer;
      this.wrap = wrap;
      this.release = release;
    }

    void start(Supplier<Future<T>> call) {
      observer.onSubscribe(this);
      if (isDisposed()) {
        return;
      }
      Future<T> outcome;
      try {
        outcome = CallCancellation.during(cancelled.future(), call);
      } catch (RuntimeException thrown) {
        outcome = Future.failedFuture(thrown);
      }
      if (release == null) {
        // The future may live for long, as that of rxEnded does, so a disposal stops listening.
        Future<T> result = outcome;
        Scheduler.Pending listener = LazyFuture.listen(result, (value, failure) -> settle(result));
        cancelled.future().onComplete(none -> listener.cancel());
      } else {
        outcome.onComplete(this::settle);
      }
    }

    private void settle(AsyncResult<T> outcome) {
      if (!isSettled.getAndSet(true)) {
        emit(outcome);
      } else if (release != null && outcome.succeeded()) {
        unlessVertxIsClosed(() -> release.accept(outcome.result()));
      }
    }

    private void emit(AsyncResult<T> outcome) {
      try {
        if (outcome.succeeded()) {
          observer.onSuccess(wrap.apply(outcome.result()));
        } else {
          observer.onError(outcome.cause());
        }
      } catch (Throwable thrownByObserver) {
        Exceptions.throwIfFatal(thrownByObserver);
        RxJavaPlugins.onError(thrownByObserver);
      }
    }

    @Override
    public void dispose() {
      if (!isSettled.getAndSet(true)) {
        unlessVertxIsClosed(cancelled::complete);
      }
    }

    @Override
    public boolean isDisposed() {
      return isSettled.get();
    }
  }

  /** Runs a clean-up. A disposal must not throw, even if it comes after Vert.x was closed. */
  static void unlessVertxIsClosed(Runnable cleanUp) {
    try {
      cleanUp.run();
    } catch (RejectedExecutionException vertxIsClosed) {
      // The client was closed with Vert.x, so nothing is left to clean up.
    }
  }
}
