package io.balsa.client.recipe;

import io.balsa.client.ErrorKinds;
import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.data.Decimals;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;

/**
 * Adds to one number for all callers of a client. Additions that arrive during a write are combined
 * in the next one. Confined to the client's scheduler.
 *
 * <p>The members apply the sum, so clients never race. Compare-and-set serves a cluster before
 * version 4, and finds which addition of a batch overflows.
 */
final class AdditionBatcher {
  /** The most additions that wait for the current write. */
  static final int WAITING_MAX = 10_000;

  // A batch has the deadline of its first addition, which must not cut the others short.
  private static final long SPREAD_MILLIS_MAX = 100;

  private record Addition(long delta, Deadline deadline, Promise<Long> promise) {}

  private final Numbers numbers;
  private final NumberKey number;
  private final Runnable idle;
  private final Deque<Addition> waiting = new ArrayDeque<>();
  private boolean isWriting;

  /**
   * Without additions.
   *
   * @param idle called after the last addition; this object must not be used again
   */
  AdditionBatcher(Numbers numbers, NumberKey number, Runnable idle) {
    this.numbers = numbers;
    this.number = number;
    this.idle = idle;
  }

  /** Adds; returns the number after this addition. */
  Future<Long> add(long delta, Deadline deadline) {
    if (waiting.size() == WAITING_MAX) {
      return Future.failedFuture(
          ClientErrors.tooMany(number.key() + ": " + WAITING_MAX + " additions wait"));
    }
    Addition addition = new Addition(delta, deadline, Promise.promise());
    waiting.add(addition);
    if (!isWriting) {
      isWriting = true;
      new Batch().write();
    }
    return addition.promise().future();
  }

  /** The additions of one write. */
  private final class Batch {
    private final List<Addition> additions = new ArrayList<>();
    private final Deadline deadline = waiting.element().deadline();
    private final List<Runnable> answers = new ArrayList<>();
    private long delta;

    Batch() {
      do {
        Addition next = waiting.remove();
        additions.add(next);
        delta += next.delta();
      } while (!waiting.isEmpty() && takes(waiting.element()));
    }

    private boolean takes(Addition next) {
      return !next.deadline().isLaterThan(deadline, SPREAD_MILLIS_MAX)
          && Decimals.fits(delta, next.delta());
    }

    void write() {
      (delta != 0 && numbers.mayMembersAdd() ? addAtMembers() : compareAndSet())
          .onComplete(this::done);
    }

    private Future<Void> addAtMembers() {
      return number
          .add(delta, deadline)
          .onSuccess(this::distribute)
          .<Void>mapEmpty()
          .recover(
              failure -> {
                if (ClientErrors.isUnsupported(failure)) {
                  numbers.noteUnsupported();
                } else if (!ClientErrors.is(failure, ErrorKinds.COUNTER_OVERFLOW)) {
                  return Future.failedFuture(failure);
                }
                return compareAndSet();
              });
    }

    /** Only reads if the additions cancel out. */
    private Future<Void> compareAndSet() {
      return number.update(this::applyInOrder, deadline).mapEmpty();
    }

    /**
     * The whole sum was applied. Concurrent additions have no order, so one that would overflow
     * takes its turn after those of the other sign.
     */
    private void distribute(long before) {
      long sum = before;
      for (Deque<Addition> rest = new ArrayDeque<>(additions); !rest.isEmpty(); ) {
        Addition next = rest.remove();
        if (number.takes(sum, next.delta())) {
          sum = accept(sum, next);
        } else {
          rest.add(next);
        }
      }
    }

    private OptionalLong applyInOrder(long before) {
      answers.clear();
      long sum = before;
      for (Addition next : additions) {
        if (number.takes(sum, next.delta())) {
          sum = accept(sum, next);
        } else {
          RefusedException overflow = ClientErrors.counterOverflow(number.key(), sum, next.delta());
          answers.add(() -> next.promise().fail(overflow));
        }
      }
      return sum == before ? OptionalLong.empty() : OptionalLong.of(sum);
    }

    private long accept(long before, Addition addition) {
      long after = number.sum(before, addition.delta());
      answers.add(() -> addition.promise().complete(after));
      return after;
    }

    private void done(AsyncResult<Void> outcome) {
      if (waiting.isEmpty()) {
        idle.run();
      } else if (outcome.succeeded()) {
        new Batch().write();
      } else { // Batches that fail at once must not recurse.
        number.channel().scheduler().later(() -> new Batch().write());
      }
      if (outcome.succeeded()) {
        answers.forEach(Runnable::run);
      } else {
        additions.forEach(addition -> addition.promise().fail(outcome.cause()));
      }
    }
  }
}
