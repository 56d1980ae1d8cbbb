package io.balsa.client.core;

import io.vertx.core.AsyncResult;
import io.vertx.core.Completable;
import io.vertx.core.Expectation;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.impl.future.FutureBase;
import io.vertx.core.impl.future.FutureImpl;
import io.vertx.core.internal.ContextInternal;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A future that a virtual-thread verticle can await with a timeout, as it can all futures that are
 * derived from it. Before Vert.x 5.2.4, a verticle never runs again if an ordinary future completes
 * after such a wait has expired, and an application's BOM may choose such a release.
 *
 * <p>This class extends Vert.x's own implementation, because {@code compose} accepts no other.
 */
public sealed class AwaitableFuture<T> extends FutureImpl<T>
    permits LazyFuture, WithdrawableFuture {
  AwaitableFuture(ContextInternal caller) {
    super(caller);
  }

  /** Returns a future with the source's outcome and context. */
  public static <T> Future<T> of(Future<T> source) {
    return new AwaitableFuture<T>(((FutureBase<T>) source).context()).follow(source);
  }

  /** Works like {@link #of} in a virtual-thread verticle. Other callers get the source itself. */
  public static <T> Future<T> ifVirtual(Future<T> source) {
    return isInVirtualVerticle() ? of(source) : source;
  }

  /**
   * Works like {@link #ifVirtual}, and reports a success in a task of its own. Otherwise a listener
   * that awaits would suspend the code that has completed the source.
   */
  public static <T> Future<T> inOwnTaskIfVirtual(Future<T> source) {
    if (!isInVirtualVerticle()) {
      return source;
    }
    ContextInternal caller = ContextInternal.current();
    AwaitableFuture<T> future = new AwaitableFuture<>(caller);
    source.onComplete(
        (result, failure) -> {
          if (failure == null) {
            caller.runOnContext(_ -> future.tryComplete(result));
          } else {
            future.tryFail(failure);
          }
        });
    return future;
  }

  private static boolean isInVirtualVerticle() {
    ContextInternal caller = Thread.currentThread().isVirtual() ? ContextInternal.current() : null;
    return caller != null && caller.threadingModel() == ThreadingModel.VIRTUAL_THREAD;
  }

  final Future<T> follow(Future<T> source) {
    source.onComplete(this::settle);
    return this;
  }

  void settle(T result, Throwable failure) {
    if (failure == null) {
      tryComplete(result);
    } else {
      tryFail(failure);
    }
  }

  /** Leaves no listener behind when the time is up, unlike Vert.x's own {@code await}. */
  @Override
  public T await(long timeout, TimeUnit unit) throws TimeoutException {
    if (!isComplete()) {
      awaitOutcomeOrTimeout(timeout, unit);
    }
    if (!isComplete()) {
      throw new TimeoutException();
    }
    return super.await();
  }

  private void awaitOutcomeOrTimeout(long timeout, TimeUnit unit) throws TimeoutException {
    boolean yields = isInVirtualVerticle();
    Promise<Void> completed = yields ? ContextInternal.current().promise() : Promise.promise();
    Completable<T> listener = (_, _) -> completed.complete();
    addListener(listener);
    try {
      if (yields) { // A timer ends the wait, so that the wait itself cannot expire.
        completed.future().timeout(timeout, unit).otherwiseEmpty().await();
      } else {
        completed.future().await(timeout, unit);
      }
    } finally {
      removeListener(listener);
    }
  }

  // ---- Vert.x builds all its other operators on these

  /** Returns a future of this kind with the outcome of one of Vert.x's operators. */
  <U> Future<U> derived(Future<U> operator) {
    return of(operator);
  }

  @Override
  public Future<T> timeout(long delay, TimeUnit unit) {
    return derived(super.timeout(delay, unit));
  }

  @Override
  public <U> Future<U> compose(
      Function<? super T, Future<U>> onSuccess, Function<Throwable, Future<U>> onFailure) {
    return derived(super.compose(onSuccess, onFailure));
  }

  @Override
  public <U> Future<U> transform(Function<AsyncResult<T>, Future<U>> mapper) {
    return derived(super.transform(mapper));
  }

  @Override
  public <U> Future<T> eventually(Supplier<Future<U>> action) {
    return derived(super.eventually(action));
  }

  @Override
  public <U> Future<U> map(Function<? super T, U> mapper) {
    return derived(super.map(mapper));
  }

  @Override
  public <V> Future<V> map(V value) {
    return derived(super.map(value));
  }

  @Override
  public Future<T> otherwise(Function<Throwable, T> mapper) {
    return derived(super.otherwise(mapper));
  }

  @Override
  public Future<T> otherwise(T value) {
    return derived(super.otherwise(value));
  }

  @Override
  public Future<T> expecting(Expectation<? super T> expectation) {
    return derived(super.expecting(expectation));
  }
}
