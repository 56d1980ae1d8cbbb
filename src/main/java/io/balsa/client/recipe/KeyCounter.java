package io.balsa.client.recipe;

import io.balsa.client.Counter;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.Deadline;
import io.vertx.core.Future;

/** A counter, whose number is the value of a key. */
record KeyCounter(Numbers numbers, NumberKey number) implements Counter {
  @Override
  public Future<Long> get() {
    return number.read(Deadline.NEVER).map(NumberKey.Seen::number);
  }

  @Override
  public Future<Long> add(long delta) {
    return numbers.add(number, delta);
  }

  @Override
  public Future<Boolean> compareAndSet(long expected, long value) {
    Deadline deadline = number.channel().writeDeadline();
    return number
        .channel()
        .context()
        .call(() -> compareAndSet(expected, value, deadline, Backoff.ofConflicts()));
  }

  private Future<Boolean> compareAndSet(
      long expected, long value, Deadline deadline, Backoff backoff) {
    return number
        .read(deadline)
        .compose(
            seen ->
                seen.number() != expected
                    ? Future.succeededFuture(false)
                    : number
                        .set(seen.modRevision(), value, deadline)
                        .compose(
                            isSet ->
                                isSet
                                    ? Future.succeededFuture(true)
                                    : number
                                        .afterConflict(deadline, backoff)
                                        .compose(
                                            none ->
                                                compareAndSet(
                                                    expected, value, deadline, backoff))));
  }
}
