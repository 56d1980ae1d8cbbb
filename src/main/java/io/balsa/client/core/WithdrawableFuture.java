package io.balsa.client.core;

import io.vertx.core.AsyncResult;
import io.vertx.core.Expectation;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.impl.future.FutureImpl;
import io.vertx.core.internal.ContextInternal;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The Vert.x future of a call that waits for a lock. The call is withdrawn when {@code timeout} or
 * {@code await} gives up on this future, or on a future derived from it.
 *
 * <p>This class extends Vert.x's own implementation, because {@code compose} accepts no other.
 */
public final class WithdrawableFuture<T> extends FutureImpl<T> {
  private final Withdrawal withdrawal;
  private final boolean isResultLock;

  private WithdrawableFuture(ContextInternal caller, Withdrawal withdrawal, boolean isResultLock) {
    super(caller);
    this.withdrawal = withdrawal;
    this.isResultLock = isResultLock;
  }

  /**
   * Starts a call that waits for a lock.
   *
   * @param call gets a future that completes, on any thread, if the caller gives up
   * @param release releases a lock that is granted after that; null if the result is no lock
   */
  public static <T> Future<T> of(Function<Future<Void>, Future<T>> call, Consumer<T> release) {
    Promise<Void> withdrawn = Promise.promise();
    Withdrawal withdrawal = new Withdrawal(withdrawn::complete);
    WithdrawableFuture<T> future =
        new WithdrawableFuture<>(ContextInternal.current(), withdrawal, release != null);
    if (release != null) {
      withdrawn
          .future()
          .onComplete(none -> future.tryFail(ClientErrors.waitGivenUp("use setWaitMillis")));
    }
    CallCancellation.current().onComplete(none -> withdrawal.tryWithdraw());
    call.apply(withdrawn.future())
        .onComplete(
            (result, failure) -> {
              if (withdrawal.tryDeliver() || release == null) {
                future.settle(result, failure);
              } else if (failure == null) {
                release.accept(result);
              }
            });
    return future;
  }

  private void settle(T result, Throwable failure) {
    if (failure == null) {
      tryComplete(result);
    } else {
      tryFail(failure);
    }
  }

  /** Withdraws the call, and returns false if the caller must take its lock after all. */
  private boolean mayGiveUp() {
    return withdrawal.tryWithdraw() || !isResultLock;
  }

  @Override
  public Future<T> timeout(long delay, TimeUnit unit) {
    return derived(
        super.timeout(delay, unit)
            .recover(failure -> mayGiveUp() ? Future.failedFuture(failure) : this),
        isResultLock);
  }

  @Override
  public T await() {
    try {
      return super.await();
    } finally {
      withdrawal.tryWithdraw(); // The request is still pending if the thread was interrupted.
    }
  }

  @Override
  public T await(long timeout, TimeUnit unit) throws TimeoutException {
    try {
      return super.await(timeout, unit);
    } catch (TimeoutException e) {
      if (mayGiveUp()) {
        throw e;
      }
      return super.await();
    } finally {
      withdrawal.tryWithdraw();
    }
  }

  @Override
  public CompletionStage<T> toCompletionStage() {
    WithdrawableStage<T> stage = new WithdrawableStage<>(withdrawal, isResultLock);
    onComplete(stage::settle);
    return stage;
  }

  // ---- Vert.x builds all its other operators on these

  private <U> Future<U> derived(Future<U> source) {
    return derived(source, false);
  }

  private <U> Future<U> derived(Future<U> source, boolean isLock) {
    WithdrawableFuture<U> derived = new WithdrawableFuture<>(context, withdrawal, isLock);
    source.onComplete(derived::settle);
    return derived;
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
