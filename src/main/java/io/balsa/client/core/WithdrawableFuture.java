package io.balsa.client.core;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.internal.ContextInternal;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The Vert.x future of a call that waits for a lock. The call is withdrawn when {@code timeout} or
 * {@code await} gives up on this future, or on a future derived from it.
 */
public final class WithdrawableFuture<T> extends AwaitableFuture<T> {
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

  @Override
  <U> Future<U> derived(Future<U> operator) {
    return derived(operator, false);
  }

  private <U> Future<U> derived(Future<U> operator, boolean isLock) {
    return new WithdrawableFuture<U>(context, withdrawal, isLock).follow(operator);
  }
}
