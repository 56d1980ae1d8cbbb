package io.balsa.jdk;

import io.balsa.client.ErrorKinds;
import io.balsa.client.core.ClientErrors;
import io.balsa.transaction.SpringTransaction;
import io.vertx.core.Future;
import java.lang.ref.WeakReference;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Queues for a lock or a leadership, and queues again if its place is lost, as after a pause. */
final class Contender<T extends Hold> {
  // How much longer than one TTL a transaction waits, so that it outlasts a crashed holder.
  private static final long TRANSACTION_WAIT_SECONDS = 20;
  // Both sides of a deadlock begin to wait together. If one gives up first, the other succeeds.
  private static final long JITTER_MILLIS = 2_000;

  private final Loop loop;
  private final String name;
  private final Function<Future<?>, Future<T>> enqueue;

  /** The function gets a future that completes when it should stop waiting behind others. */
  Contender(Loop loop, String name, Function<Future<?>, Future<T>> enqueue) {
    this.loop = loop;
    this.name = name;
    this.enqueue = enqueue;
  }

  /** Waits as long as necessary. Any thread: the stack trace says where the hold was taken. */
  Call<T> acquire() {
    return acquire(this::attempt);
  }

  /**
   * Works like {@link #acquire()}, but limits the wait while the caller's Spring transaction is
   * open. Transactions keep their locks, and so can deadlock with each other or with a database.
   */
  Call<T> acquire(long ttlSeconds) {
    return SpringTransaction.current()
        .map(transaction -> acquire(abandoned -> attemptIn(transaction, ttlSeconds, abandoned)))
        .orElseGet(this::acquire);
  }

  private Future<T> attemptIn(SpringTransaction transaction, long ttlSeconds, Future<?> abandoned) {
    long millis =
        TimeUnit.SECONDS.toMillis(ttlSeconds + TRANSACTION_WAIT_SECONDS)
            - loop.scheduler().random().nextLong(JITTER_MILLIS);
    // An asynchronous call can outlive its transaction.
    BooleanSupplier isOpen = () -> !transaction.hasEnded();
    return loop.within(TimeUnit.MILLISECONDS.toNanos(millis), isOpen, abandoned, this::attempt)
        .recover(
            failure ->
                Future.failedFuture(
                    ClientErrors.is(failure, ErrorKinds.LOCK_TIMEOUT)
                        ? ClientErrors.lockTimeoutInTransaction(name, millis)
                        : failure));
  }

  private Call<T> acquire(Function<Future<?>, Future<T>> attempt) {
    Throwable site = site();
    return loop.open(
            abandoned -> attempt.apply(abandoned).map(hold -> guarded(hold, site)),
            (T hold) -> hold.tenure()::releaseAsync)
        .endless();
  }

  private static Throwable site() {
    return new Throwable("taken by thread '" + Thread.currentThread().getName() + "'");
  }

  private T guarded(T hold, Throwable site) {
    hold.tenure().guard(new WeakReference<>(hold), name, site);
    return hold;
  }

  /** Empty if another holder is still ahead after the wait. */
  Call<Optional<T>> tryAcquire(long waitNanos) {
    Throwable site = site();
    return loop.open(
            abandoned ->
                loop.within(waitNanos, abandoned, this::attempt)
                    .map(hold -> Optional.of(guarded(hold, site)))
                    .recover(
                        failure ->
                            ClientErrors.is(failure, ErrorKinds.LOCK_TIMEOUT)
                                ? Future.succeededFuture(Optional.empty())
                                : Future.failedFuture(failure)),
            (Optional<T> hold) -> hold.orElseThrow().tenure()::releaseAsync)
        .waiting(waitNanos);
  }

  private Future<T> attempt(Future<?> giveUp) {
    return enqueue
        .apply(giveUp)
        .recover(
            failure ->
                ClientErrors.is(failure, ErrorKinds.LOCK_LOST) && !giveUp.isComplete()
                    ? attempt(giveUp)
                    : Future.failedFuture(failure));
  }
}
