package io.balsa.client.recipe;

import io.balsa.client.Counter;
import io.balsa.client.core.Deadline;
import io.vertx.core.Future;
import java.util.OptionalLong;
import java.util.function.LongFunction;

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
    LongFunction<OptionalLong> rule =
        found -> found == expected ? OptionalLong.of(value) : OptionalLong.empty();
    return number.channel().context().call(() -> number.update(rule, deadline));
  }
}
