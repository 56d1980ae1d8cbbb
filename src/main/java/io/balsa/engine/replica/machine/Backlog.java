package io.balsa.engine.replica.machine;

import io.balsa.data.ServiceTime;
import io.balsa.engine.machine.MachineRun;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Queues the commands or queries that wait to run on an application's state machine. Each caller
 * has its own queue, and the queues are served round-robin, so that a busy caller cannot starve the
 * others.
 *
 * <p>The backlog also records how long earlier calls took, in a {@link ServiceTime}. From that, it
 * estimates whether a waiting call can still meet its deadline.
 */
final class Backlog<T> {
  private final Function<T, Object> caller;
  private final ToLongFunction<T> sinceNanos;
  private final ToLongFunction<T> deadlineNanos;
  private final Map<Object, Deque<T>> queues = new LinkedHashMap<>(); // Empty queues are removed.
  private final ServiceTime runs = new ServiceTime();
  private int size;

  Backlog(
      Function<T, Object> caller, ToLongFunction<T> sinceNanos, ToLongFunction<T> deadlineNanos) {
    this.caller = caller;
    this.sinceNanos = sinceNanos;
    this.deadlineNanos = deadlineNanos;
  }

  int size() {
    return size;
  }

  void add(T call) {
    queueOf(call).addLast(call);
  }

  /** Puts a polled call back at the front of its caller's queue. */
  void putBack(T call) {
    queueOf(call).addFirst(call);
  }

  private Deque<T> queueOf(T call) {
    size++;
    return queues.computeIfAbsent(caller.apply(call), first -> new ArrayDeque<>());
  }

  /** Removes and returns the next call, or returns null if no call is waiting. */
  T poll() {
    if (size == 0) {
      return null;
    }
    Object next = queues.keySet().iterator().next();
    Deque<T> queue = queues.remove(next);
    T call = queue.remove();
    size--;
    if (!queue.isEmpty()) {
      queues.put(next, queue);
    }
    return call;
  }

  List<T> takeIf(Predicate<T> condition) {
    List<T> taken = new ArrayList<>();
    queues
        .values()
        .forEach(queue -> queue.removeIf(call -> condition.test(call) && taken.add(call)));
    queues.values().removeIf(Deque::isEmpty);
    size -= taken.size();
    return taken;
  }

  boolean hasTime(T call, long nowNanos) {
    return runs.allows(
        deadlineNanos.applyAsLong(call) - nowNanos, nowNanos - sinceNanos.applyAsLong(call));
  }

  /**
   * Records how long a call took.
   *
   * @param elapsedNanos the duration by the replica's clock, which stands still between the runs of
   *     one turn
   */
  void ran(MachineRun run, long elapsedNanos) {
    runs.add(Math.max(run.nanos(), elapsedNanos));
  }
}
