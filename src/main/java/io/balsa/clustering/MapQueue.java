package io.balsa.clustering;

import io.balsa.client.recipe.ClientErrors;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Schedules the node's operations on maps. Those on one key take effect in the order of their
 * calls, so a node never conflicts with itself; reads run side by side. A burst waits here, and so
 * leaves the client room for the renewals of the lease. Confined to the {@link PrivateLoop}.
 */
final class MapQueue {
  static final int PENDING_MAX = 100_000;
  static final long WAIT_MILLIS_MAX = 30_000;

  private static final int RUNNING_MAX = 256;

  private final Map<Buffer, Line> lines = new HashMap<>();
  private final Deque<Turn<?>> ready = new ArrayDeque<>();
  private int pending;
  private int running;
  private boolean isStarting;

  /** The operations on one key. */
  private static final class Line {
    private final Deque<Turn<?>> waiting = new ArrayDeque<>(1);
    private int admitted;
    private boolean isWriting;
  }

  private record Turn<T>(
      Buffer key, boolean writes, long sinceNanos, Supplier<Future<T>> work, Promise<T> promise) {}

  <T> Future<T> read(Buffer key, Supplier<Future<T>> work) {
    return add(new Turn<>(key, false, System.nanoTime(), work, Promise.promise()));
  }

  <T> Future<T> write(Buffer key, Supplier<Future<T>> work) {
    return add(new Turn<>(key, true, System.nanoTime(), work, Promise.promise()));
  }

  private <T> Future<T> add(Turn<T> turn) {
    if (pending == PENDING_MAX) {
      return Future.failedFuture(
          ClientErrors.tooMany(PENDING_MAX + " operations on maps are pending"));
    }
    pending++;
    Line line = lines.computeIfAbsent(turn.key(), key -> new Line());
    line.waiting.add(turn);
    admit(line);
    return turn.promise().future();
  }

  private void admit(Line line) {
    while (!line.waiting.isEmpty()
        && (line.admitted == 0 || !line.isWriting && !line.waiting.peek().writes())) {
      line.admitted++;
      line.isWriting = line.waiting.peek().writes();
      ready.add(line.waiting.poll());
    }
    if (!isStarting) { // Turns that end at once would otherwise recurse.
      isStarting = true;
      while (running < RUNNING_MAX && !ready.isEmpty()) {
        start(ready.poll());
      }
      isStarting = false;
    }
  }

  private <T> void start(Turn<T> turn) {
    running++;
    boolean isLate =
        System.nanoTime() - turn.sinceNanos() > TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS_MAX);
    Future.succeededFuture()
        .compose(
            none ->
                isLate
                    ? Future.<T>failedFuture(
                        ClusterErrors.timeout(
                            "waited over "
                                + WAIT_MILLIS_MAX
                                + " ms behind other operations on maps"))
                    : turn.work().get())
        .onComplete(
            outcome -> {
              running--;
              pending--;
              turn.promise().handle(outcome);
              Line line = lines.get(turn.key());
              if (--line.admitted == 0 && line.waiting.isEmpty()) {
                lines.remove(turn.key());
              }
              admit(line);
            });
  }
}
