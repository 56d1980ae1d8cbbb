package io.balsa.client.lock;

import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.balsa.client.link.Channel;
import io.balsa.data.Checks;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * Tracks one pending lock request in a {@link LocalQueue}: it runs the request's timers and
 * completes the caller's future.
 *
 * <p>The caller can limit how long to wait for the lock. That time can run out even though the lock
 * is free, if the cluster's response is still on its way. The request therefore keeps waiting until
 * it knows the outcome. It is refused as busy only if another request is ahead of it.
 *
 * <p>A second timer bounds this extra wait by the client's ordinary timeout for calls. If it fires,
 * the request fails with a timeout.
 */
final class Waiter {
  private enum State {
    /** The request is queued only in this client. */
    QUEUED,
    /** The local queue keeps an entry in the cluster's queue for the request. */
    ENTERED,
    /** The request has a key that holds the lock, but may still have to write its own value. */
    GRANTED,
    /** The request will fail once the key that was kept for it is deleted. */
    REFUSED,
    DONE;

    boolean mayBecome(State next) {
      return switch (this) {
        case QUEUED -> next == ENTERED || next == REFUSED;
        case ENTERED -> next == GRANTED || next == REFUSED;
        case GRANTED -> next == REFUSED || next == DONE;
        case REFUSED -> next == DONE;
        case DONE -> false;
      };
    }
  }

  private final Scheduler scheduler;
  private final long timeoutMillis;
  private final LocalQueue queue;
  private final LockRequest request;
  private final long number;
  private final Promise<HeldLock> outcome = Promise.promise();
  private State state = State.QUEUED;
  private Scheduler.Pending waitTimer = Scheduler.Pending.NONE;
  private Scheduler.Pending deadline; // Null until the wait has ended.
  // The error to report if another request is ahead; null until the wait has ended.
  private RefusedException busyError;
  private Throwable failure; // Null until the request is refused.

  /** Creates a waiter. The number increases with each request in the same queue. */
  Waiter(Channel channel, LocalQueue queue, LockRequest request, long number) {
    this.scheduler = channel.scheduler();
    this.timeoutMillis = channel.link().timeoutMillis();
    this.queue = queue;
    this.request = request;
    this.number = number;
  }

  LockRequest request() {
    return request;
  }

  long number() {
    return number;
  }

  Future<HeldLock> outcome() {
    return outcome.future();
  }

  boolean isWaiting() {
    return state == State.QUEUED || state == State.ENTERED;
  }

  boolean hasWaitEnded() {
    return busyError != null;
  }

  RefusedException busyError() {
    return busyError;
  }

  private void become(State next) {
    Checks.invariant(state.mayBecome(next), "a lock's waiter cannot go from %s to %s", state, next);
    state = next;
  }

  /** Starts the wait, which may end at once. */
  void start() {
    long millis = request.waitMillis();
    if (millis > 0) {
      waitTimer = scheduler.after(millis, () -> endWait(ClientErrors.lockTimeout(millis)));
    }
    if (request.stop().isComplete()) {
      endWait(ClientErrors.lockBusy());
    } else {
      request.stop().onComplete(none -> scheduler.run(() -> endWait(ClientErrors.lockBusy())));
    }
  }

  private void endWait(RefusedException refusal) {
    if (state != State.DONE && busyError == null) {
      busyError = refusal;
      startDeadline();
      queue.onWaitEnded(this);
    }
  }

  private void startDeadline() {
    if (deadline == null) {
      deadline = scheduler.after(timeoutMillis, this::expire);
    }
  }

  private void expire() {
    Throwable timeout =
        ClientErrors.timeout("lock: no member responded within " + timeoutMillis + " ms");
    if (isWaiting()) {
      queue.expired(this, timeout);
    } else if (state == State.GRANTED) {
      refuse(timeout, Future.succeededFuture());
    } else {
      fail();
    }
  }

  void enter() {
    become(State.ENTERED);
  }

  /** Accepts a lock whose key was created for this request or for a compatible request. */
  void grant(HeldLock held, LockRequest creator) {
    become(State.GRANTED);
    if (creator.value().equals(request.value())) {
      succeed(held);
      return;
    }
    held.relabel(request.value())
        .onComplete(
            labelled -> {
              if (state != State.GRANTED) {
                held.unlock();
              } else if (labelled.succeeded()) {
                succeed(held);
              } else {
                refuse(ClientErrors.beforeSending(labelled.cause(), "lock: "), held.unlock());
              }
            });
  }

  private void succeed(HeldLock held) {
    end();
    outcome.complete(held);
  }

  /** Fails the request once its key is deleted, so that the key cannot block the caller's retry. */
  void refuse(Throwable why, Future<?> deleted) {
    become(State.REFUSED);
    failure = why;
    if (!deleted.isComplete()) {
      startDeadline();
    }
    deleted.onComplete(none -> fail());
  }

  /** Fails a refused request now. */
  void fail() {
    if (state == State.REFUSED) {
      end();
      outcome.fail(failure);
    }
  }

  private void end() {
    become(State.DONE);
    waitTimer.cancel();
    if (deadline != null) {
      deadline.cancel();
    }
  }
}
