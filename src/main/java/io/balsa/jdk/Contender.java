package io.balsa.jdk;

import io.balsa.client.ErrorKinds;
import io.balsa.client.core.ClientErrors;
import io.vertx.core.Future;
import java.lang.ref.WeakReference;
import java.util.Optional;
import java.util.function.Function;

/** Queues for a lock or a leadership, and queues again if its place is lost, as after a pause. */
final class Contender<T extends Hold> {

  private final Loop loop;
  private final String name;
  private final Function<Future<?>, Future<T>> enqueue;

  /** The function gets a future that completes when it should stop waiting behind others. */
  Contender(Loop loop, String name, Function<Future<?>, Future<T>> enqueue) {
    this.loop = loop;
    this.name = name;
    this.enqueue = enqueue;
  }

  /** Any thread: the stack trace says where the hold was taken. */
  Call<T> acquire() {
    Throwable site = site();
    return loop.open(
            abandoned -> attempt(abandoned).map(hold -> guarded(hold, site)),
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
