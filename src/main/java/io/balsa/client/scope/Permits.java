package io.balsa.client.scope;

import io.balsa.client.core.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * An in-memory asynchronous semaphore that limits how many of a client's scheduled jobs start or
 * run at once. Each job waits for at most one permit at a time, which bounds the queue.
 *
 * <p>Many clients may schedule the same jobs. If they started them in the same order, all would
 * compete for the same job's lock at the same moment. This class therefore takes the current
 * waiters as a batch, and serves them in random order. Later arrivals wait for the next batch, so
 * no waiter starves.
 *
 * <p>This class must be used only on the client's scheduler.
 */
final class Permits {
  private final Scheduler scheduler;
  private final Set<Promise<Void>> waiting = new LinkedHashSet<>();
  private final List<Promise<Void>> batch = new ArrayList<>();
  private int limit;
  private int taken;

  Permits(Scheduler scheduler, int limit) {
    this.scheduler = scheduler;
    this.limit = limit;
  }

  void setLimit(int permits) {
    limit = permits;
    serve();
  }

  /** Returns a claim that does not hold a permit yet. */
  Claim claim() {
    return new Claim();
  }

  private void serve() {
    while (taken < limit && !waiting.isEmpty()) {
      if (batch.isEmpty()) {
        batch.addAll(waiting);
      }
      Collections.swap(batch, scheduler.random().nextInt(batch.size()), batch.size() - 1);
      batch.remove(batch.size() - 1).tryComplete();
    }
  }

  /** Holds at most one permit, so all its methods are idempotent. */
  final class Claim {
    private boolean isHeld;

    boolean tryAcquire() {
      if (!isHeld && taken < limit && waiting.isEmpty()) {
        take();
      }
      return isHeld;
    }

    /** Waits for a permit, and fails if the call is cancelled first. */
    Future<Void> acquire(Acquisition call) {
      if (tryAcquire()) {
        return Future.succeededFuture();
      }
      Promise<Void> turn = Promise.promise();
      waiting.add(turn);
      return call.await(scheduler, turn)
          .compose(
              none -> {
                waiting.remove(turn);
                if (call.cancellation() != null) {
                  return Future.failedFuture(call.cancellation());
                }
                take();
                return Future.succeededFuture();
              });
    }

    private void take() {
      isHeld = true;
      taken++;
    }

    void release() {
      if (isHeld) {
        isHeld = false;
        taken--;
        if (!waiting.isEmpty()) {
          scheduler.later(Permits.this::serve); // Waiters that fail at once must not recurse.
        }
      }
    }
  }
}
