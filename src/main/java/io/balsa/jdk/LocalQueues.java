package io.balsa.jdk;

import io.balsa.client.RefusedException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Lets one request of a store at a time wait for a lock in the cluster; the others wait here, in
 * order. So stores take turns, and any number of threads can wait: a member holds only so many
 * waiters. Used on the loop only.
 */
final class LocalQueues {
  private static final int LOCKED = 423;

  private final Loop loop;
  private final Map<String, Set<Promise<Void>>> queues = new HashMap<>(); // While one contends.

  LocalQueues(Loop loop) {
    this.loop = loop;
  }

  /** Contends when all earlier requests have; refused if {@code giveUp} completes before that. */
  <T> Future<T> inTurn(String lock, Future<?> giveUp, Supplier<Future<T>> contend) {
    Promise<Void> turn = Promise.promise();
    Set<Promise<Void>> queue = queues.get(lock);
    if (queue == null) {
      queues.put(lock, new LinkedHashSet<>());
      turn.complete();
    } else {
      queue.add(turn);
      giveUp.onComplete(none -> loop.run(() -> leave(queue, turn)));
    }
    return turn.future()
        .compose(none -> contend.get().andThen(outcome -> passOn(lock, outcome.cause())));
  }

  private static void leave(Set<Promise<Void>> queue, Promise<Void> turn) {
    if (queue.remove(turn)) {
      turn.tryFail(new RefusedException(LOCKED, Contender.BUSY, "another thread is ahead"));
    }
  }

  private void passOn(String lock, Throwable failure) {
    Set<Promise<Void>> queue = queues.get(lock);
    if (queue.isEmpty() || failure != null && !Contender.isContention(failure)) {
      queues.remove(lock);
      queue.forEach(turn -> turn.tryFail(failure)); // Or they would time out one after another.
    } else {
      Promise<Void> next = queue.iterator().next();
      queue.remove(next);
      next.complete();
    }
  }
}
