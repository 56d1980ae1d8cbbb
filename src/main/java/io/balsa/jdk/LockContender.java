package io.balsa.jdk;

import io.balsa.client.core.ClientErrors;
import io.balsa.client.scope.Acquisition;
import io.balsa.client.scope.HoldRequest;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.function.Function;

/**
 * One call's wait for a {@link FencedLock}, which a transaction may keep after its unlock. If that
 * is the caller's own transaction, the call takes the lock from there. In the cluster's queue, it
 * would wait for itself.
 */
final class LockContender extends Contender<Hold> {
  private final Thread caller = Thread.currentThread();
  private final ThreadHolds.Name name;

  LockContender(
      Loop loop,
      HoldRequest request,
      ThreadHolds.Name name,
      boolean isScoped,
      Function<Acquisition, Hold> toHold) {
    super(loop, request, isScoped, toHold);
    this.name = name;
  }

  /**
   * Takes the lock without a request, if only the caller's transaction keeps it.
   *
   * @throws LockLostException if the transaction has lost the lock
   */
  Optional<Hold> takeKept() {
    return kept().flatMap(lock -> lock.takeAgainAtOnce(name.isRead(), isScoped, site));
  }

  private Optional<TransactionalLock> kept() {
    return Optional.ofNullable(loop.keptLocks().get(name.stored()));
  }

  /** The caller's transaction may have lent the lock to asynchronous work that is still running. */
  @Override
  Future<Hold> attempt(Future<?> giveUp) {
    TransactionalLock own = kept().filter(lock -> lock.isKeptBy(caller)).orElse(null);
    if (own == null) {
      return super.attempt(giveUp);
    }
    if (own.state().reason() != null) {
      return Future.failedFuture(own.reason());
    }
    Optional<Hold> again = own.takeAgainInTurn(name.isRead(), isScoped, site);
    if (again.isPresent()) {
      return Future.succeededFuture(again.get());
    }
    return Future.any(own.nextTurn(), own.acquisition.alarm(), giveUp)
        .compose(
            any ->
                giveUp.isComplete()
                    ? Future.failedFuture(ClientErrors.lockBusy())
                    : attempt(giveUp));
  }

  @Override
  Optional<TransactionalLock.Keeping> blockingTransaction() {
    return kept().flatMap(lock -> lock.keeping(name.isRead()));
  }
}
