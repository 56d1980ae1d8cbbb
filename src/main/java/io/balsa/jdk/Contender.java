package io.balsa.jdk;

import io.balsa.client.RefusedException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Queues for a lock or a leadership, and queues again if its place is lost, as after a pause. */
final class Contender<T extends Hold> {
  static final String BUSY = "lock-timeout";
  private static final String PLACE_LOST = "lock-lost";

  private final Loop loop;
  private final Function<Future<?>, Future<T>> enqueue;

  /** The function gets a future that completes when it should stop waiting behind others. */
  Contender(Loop loop, Function<Future<?>, Future<T>> enqueue) {
    this.loop = loop;
    this.enqueue = enqueue;
  }

  Call<T> acquire() {
    return loop.open(this::attempt, Hold::closeAsync);
  }

  /** Empty if another holder is still ahead after the wait. */
  Call<Optional<T>> tryAcquire(long waitNanos) {
    return loop.open(
        abandoned -> {
          Promise<Void> giveUp = Promise.promise();
          abandoned.onComplete(none -> giveUp.tryComplete());
          long millis = TimeUnit.NANOSECONDS.toMillis(Math.max(0, waitNanos)) + 1;
          long timer = loop.vertx().setTimer(millis, id -> giveUp.tryComplete());
          return attempt(giveUp.future())
              .andThen(done -> loop.vertx().cancelTimer(timer))
              .map(Optional::of)
              .recover(
                  failure ->
                      isContention(failure)
                          ? Future.succeededFuture(Optional.empty())
                          : Future.failedFuture(failure));
        },
        hold -> hold.ifPresent(Hold::closeAsync));
  }

  private Future<T> attempt(Future<?> giveUp) {
    return enqueue
        .apply(giveUp)
        .recover(
            failure ->
                is(failure, PLACE_LOST) && !giveUp.isComplete()
                    ? attempt(giveUp)
                    : Future.failedFuture(failure));
  }

  /** Whether a request failed for a reason of its own, and not because of the cluster. */
  static boolean isContention(Throwable failure) {
    return is(failure, BUSY) || is(failure, PLACE_LOST);
  }

  private static boolean is(Throwable failure, String kind) {
    return failure instanceof RefusedException refused && refused.kind().equals(kind);
  }
}
