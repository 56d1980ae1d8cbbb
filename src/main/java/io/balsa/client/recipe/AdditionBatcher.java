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
 * Adds to one number for all callers of a client.
 *
 * <p>The members apply the sum, so clients never race. If the sum overflows, a compare-and-set
 * finds the additions of the batch that must be refused.
 */
final class AdditionBatcher extends Batcher<AdditionBatcher.Addition> {
  record Addition(long delta, long sinceNanos, Deadline deadline, Promise<Long> promise)
      implements Batcher.Call {
    @Override
    public RefusedException tooLate() {
      return ClientErrors.queuedTooLong();
    }
  }

  private final NumberKey number;

  AdditionBatcher(NumberKey number, Runnable idle) {
    super(number.key(), number.channel().scheduler(), idle);
    this.number = number;
  }

  /** Adds; returns the number after this addition. */
  Future<Long> add(long delta, Deadline deadline) {
    Addition addition = new Addition(delta, scheduler.nanos(), deadline, Promise.promise());
    add(addition);
    return addition.promise().future();
  }

  @Override
  void write() {
    new Batch().write();
  }

  /**
   * The additions of one write. It has the deadline of the first, and takes only those of which
   * that leaves at least half their time.
   */
  private final class Batch {
    private final long startNanos = scheduler.nanos();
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
      return !next.deadline().isLaterThan(deadline, deadline.remainingMillis())
          && Decimals.fits(delta, next.delta());
    }

    void write() {
      (delta != 0 ? addAtMembers() : compareAndSet()).onComplete(this::done);
    }

    private Future<Void> addAtMembers() {
      return number
          .add(delta, deadline)
          .onSuccess(this::distribute)
          .<Void>mapEmpty()
          .recover(
              failure ->
                  ClientErrors.is(failure, ErrorKinds.COUNTER_OVERFLOW)
                      ? compareAndSet()
                      : Future.failedFuture(failure));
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
      if (outcome.succeeded()) {
        writes.add(scheduler.nanos() - startNanos);
        writeNext();
        answers.forEach(Runnable::run);
        return;
      }
      Throwable failure = outcome.cause();
      // The write had no effect, and has used up the time of its first addition only.
      boolean isRepeatable =
          failure instanceof RefusedException && ClientErrors.isTemporary(failure);
      int failed = isRepeatable && !hasTime(additions.get(0)) ? withoutTime() : additions.size();
      for (int i = additions.size() - 1; i >= failed; i--) {
        waiting.addFirst(additions.get(i));
      }
      scheduler.later(AdditionBatcher.this::writeNext); // Those that fail at once must not recurse.
      additions.subList(0, failed).forEach(addition -> addition.promise().fail(failure));
    }

    private int withoutTime() {
      return (int) additions.stream().takeWhile(addition -> !hasTime(addition)).count();
    }
  }
}
