package io.balsa.clustering;

import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Schedules the node's operations on maps, and gives each its deadline. Those on one key take
 * effect in the order of their calls, so a node never conflicts with itself; reads run side by
 * side. A burst waits here, and so leaves the client room for the renewals of the lease. Confined
 * to the {@link PrivateLoop}.
 *
 * <p>An operation passes the line of its map, and then that of its key. One that clears the map has
 * the first line to itself. All that are ahead of an operation end by an earlier deadline.
 */
final class MapQueue {
  static final int PENDING_MAX = 100_000;
  static final long DEADLINE_MILLIS = 60_000;
  private static final int RUNNING_MAX = 256;

  private final Scheduler scheduler;
  private final Map<Buffer, Line> maps = new HashMap<>();
  private final Map<Buffer, Line> keys = new HashMap<>();
  private final Deque<Runnable> ready = new ArrayDeque<>();
  private int pending;
  private int running;
  private boolean isStarting;

  MapQueue(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Whether it is too late to begin a write: with little time, its outcome would be unknown. */
  static boolean isLate(Deadline deadline) {
    return deadline.remainingMillis() < DEADLINE_MILLIS / 2;
  }

  <T> Future<T> read(Buffer map, Buffer key, Function<Deadline, Future<T>> work) {
    return add(List.of(new Place(maps, map, false), new Place(keys, key, false)), work);
  }

  <T> Future<T> write(Buffer map, Buffer key, Function<Deadline, Future<T>> work) {
    return add(List.of(new Place(maps, map, false), new Place(keys, key, true)), work);
  }

  <T> Future<T> readAll(Buffer map, Function<Deadline, Future<T>> work) {
    return add(List.of(new Place(maps, map, false)), work);
  }

  <T> Future<T> writeAll(Buffer map, Function<Deadline, Future<T>> work) {
    return add(List.of(new Place(maps, map, true)), work);
  }

  private <T> Future<T> add(List<Place> places, Function<Deadline, Future<T>> work) {
    if (pending == PENDING_MAX) {
      return Future.failedFuture(
          ClientErrors.tooMany(PENDING_MAX + " operations on maps are pending"));
    }
    pending++;
    Deadline deadline = Deadline.in(DEADLINE_MILLIS, scheduler);
    Promise<T> outcome = Promise.promise();
    pass(places.iterator(), () -> start(places, deadline, work, outcome));
    startReady();
    return outcome.future();
  }

  private void pass(Iterator<Place> places, Runnable start) {
    if (places.hasNext()) {
      places.next().enter(() -> pass(places, start));
    } else {
      ready.add(start);
    }
  }

  private void startReady() {
    if (!isStarting) { // Operations that end at once would otherwise recurse.
      isStarting = true;
      while (running < RUNNING_MAX && !ready.isEmpty()) {
        running++;
        ready.remove().run();
      }
      isStarting = false;
    }
  }

  private <T> void start(
      List<Place> places,
      Deadline deadline,
      Function<Deadline, Future<T>> work,
      Promise<T> outcome) {
    Future.succeededFuture()
        .compose(
            none ->
                isLate(deadline)
                    ? Future.<T>failedFuture(ClientErrors.queuedTooLong())
                    : work.apply(deadline))
        .onComplete(
            done -> {
              running--;
              pending--;
              outcome.handle(done);
              places.forEach(Place::leave);
              startReady();
            });
  }

  /** An operation's place in the line with this name. */
  private record Place(Map<Buffer, Line> lines, Buffer name, boolean isExclusive) {
    void enter(Runnable admitted) {
      Line line = lines.computeIfAbsent(name, none -> new Line());
      line.waiting.add(new Waiter(isExclusive, admitted));
      line.admit();
    }

    void leave() {
      Line line = lines.get(name);
      if (--line.admitted == 0 && line.waiting.isEmpty()) {
        lines.remove(name);
      }
      line.admit();
    }
  }

  private record Waiter(boolean isExclusive, Runnable admitted) {}

  /** A fair read-write lock. */
  private static final class Line {
    private final Deque<Waiter> waiting = new ArrayDeque<>(1);
    private int admitted;
    private boolean isExclusive;

    void admit() {
      while (!waiting.isEmpty()
          && (admitted == 0 || (!isExclusive && !waiting.element().isExclusive()))) {
        Waiter next = waiting.remove();
        admitted++;
        isExclusive = next.isExclusive();
        next.admitted().run();
      }
    }
  }
}
