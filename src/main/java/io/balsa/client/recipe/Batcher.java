package io.balsa.client.recipe;

import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import io.balsa.data.ServiceTime;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Queues one client's changes of a key, so that those which arrive during a write are combined in
 * the next one, unless the {@link ServiceTime} refuses them. Confined to the client's scheduler.
 */
abstract class Batcher<C extends Batcher.Call> {
  /** The most calls that wait for the current write. */
  static final int WAITING_MAX = 10_000;

  /** One caller's change. */
  interface Call {
    long sinceNanos();

    Deadline deadline();

    Promise<?> promise();

    /** Returns the failure of a call that has waited too long. */
    RefusedException tooLate();
  }

  final String key;
  final Scheduler scheduler;
  final ServiceTime writes = new ServiceTime();
  final Deque<C> waiting = new ArrayDeque<>();
  private final Runnable idle;
  private boolean isWriting;

  /**
   * Creates an empty queue.
   *
   * @param idle called after the last write; this object must not be used again
   */
  Batcher(String key, Scheduler scheduler, Runnable idle) {
    this.key = key;
    this.scheduler = scheduler;
    this.idle = idle;
  }

  /** Writes some of the waiting calls, and then calls {@link #writeNext}. */
  abstract void write();

  final void add(C call) {
    if (waiting.size() >= WAITING_MAX) {
      call.promise().fail(ClientErrors.tooMany(key + ": " + WAITING_MAX + " changes wait"));
    } else {
      waiting.add(call);
      start();
    }
  }

  final void start() {
    if (!isWriting) {
      isWriting = true;
      writeNext();
    }
  }

  final void writeNext() {
    List<C> late = new ArrayList<>();
    while (!waiting.isEmpty() && !hasTime(waiting.element())) {
      late.add(waiting.remove());
    }
    if (waiting.isEmpty()) {
      idle.run();
    } else {
      write();
    }
    late.forEach(call -> call.promise().tryFail(call.tooLate()));
  }

  final boolean hasTime(C call) {
    return writes.allows(call.deadline().remainingNanos(), scheduler.nanos() - call.sinceNanos());
  }
}
