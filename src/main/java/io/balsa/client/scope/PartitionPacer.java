package io.balsa.client.scope;

import io.balsa.client.core.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Spreads the steps of a large hand-over over many turns of the event loop. In the JDK API,
 * starting or cancelling work can start a thread, and thousands of such steps in one turn would
 * hold up the renewal of the leases. This class is confined to the client's scheduler.
 */
final class PartitionPacer {
  private static final int STEPS_PER_TURN = 16;

  private final Scheduler scheduler;
  private final Deque<Promise<Void>> waiting = new ArrayDeque<>(); // A few for each partition.
  private int steps; // In this turn.

  PartitionPacer(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Succeeds when the caller may take one step, which is at once unless this turn is used up. */
  Future<Void> admit() {
    Promise<Void> admitted = Promise.promise();
    waiting.add(admitted);
    admitWaiting();
    return admitted.future();
  }

  private void admitWaiting() {
    while (steps < STEPS_PER_TURN && !waiting.isEmpty()) {
      if (steps++ == 0) {
        // Unlike a queued task, a timer lets I/O go first.
        scheduler.forSteps().after(1, this::beginTurn);
      }
      waiting.remove().complete();
    }
  }

  private void beginTurn() {
    steps = 0;
    admitWaiting();
  }
}
