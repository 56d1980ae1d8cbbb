package io.balsa.jdk;

import io.balsa.client.scope.Acquisition;
import io.balsa.client.scope.HoldRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Optional;
import java.util.function.Function;

/**
 * One call's wait for a {@link FencedLock}, which a transaction may keep after its unlock. If that
 * is the caller's own transaction, and the caller waits, the call takes the lock from there. In the
 * cluster's queue, it would wait for itself.
 */
final class LockContender extends Contender<Hold> {
  private final Thread caller = Thread.currentThread();
  private final ThreadHolds.Name name;
  private Promise<Void> awaited; // Null if the caller waits from the start.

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

  /** Notes that an asynchronous call has taken the lock from the caller's transaction. */
  void lend() {
    if (isScoped || !name.isRead()) { // A bare read hold may outlast the transaction.
      own().ifPresent(TransactionalLock::lendToWork);
    }
  }

  /**
   * Lets an asynchronous call queue behind the caller's transaction, whose writes its work could
   * otherwise undo. Call this before the call is sent.
   *
   * @return the action to run on each thread that blocks on the call's stage
   */
  Runnable followTransaction() {
    awaited = Promise.promise();
    return () -> {
      if (caller.equals(Thread.currentThread()) && own().isPresent()) {
        awaited.tryComplete();
      }
    };
  }

  private Optional<TransactionalLock> own() {
    return kept().filter(lock -> lock.isKeptBy(caller));
  }

  private Optional<TransactionalLock> kept() {
    return Optional.ofNullable(loop.keptLocks().get(name.stored()));
  }

  /** The caller's transaction may have lent the lock to asynchronous work that is still running. */
  @Override
  Future<Hold> attempt(Future<?> giveUp) {
    TransactionalLock own = own().orElse(null);
    if (own == null) {
      return super.attempt(giveUp);
    }
    if (own.state().loss() != null) {
      return Future.failedFuture(new Call.ApplicationFailure(own.lostError()));
    }
    if (awaited == null || awaited.future().isComplete()) {
      return own.inTurn(() -> attemptInTurn(own, giveUp), giveUp);
    }
    return super.attempt(Future.any(giveUp, awaited.future()))
        .recover(
            failure ->
                giveUp.isComplete()
                    ? Future.failedFuture(failure)
                    : ifTimeout(failure, () -> attempt(giveUp)));
  }

  private Optional<Future<Hold>> attemptInTurn(TransactionalLock own, Future<?> giveUp) {
    if (!own.isKeptBy(caller)) {
      return Optional.of(attempt(giveUp));
    }
    if (own.state().reason() != null) {
      return Optional.of(Future.failedFuture(own.reason()));
    }
    Optional<Hold> again = own.takeAgain(name.isRead(), isScoped, site);
    if (again.isPresent() && awaited != null) {
      lend();
    }
    return again.map(Future::succeededFuture);
  }

  @Override
  Optional<TransactionalLock.Keeping> blockingTransaction() {
    return kept().flatMap(lock -> lock.keeping(name.isRead()));
  }
}
