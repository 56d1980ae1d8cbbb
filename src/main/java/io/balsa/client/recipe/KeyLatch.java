package io.balsa.client.recipe;

import io.balsa.client.Latch;
import io.balsa.client.core.CallCancellation;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.recipe.NumberKey.Seen;
import io.vertx.core.Future;

/** A latch that is closed while its key exists. The value of the key is the count. */
public final class KeyLatch implements Latch {
  private final ClientContext clientContext;
  private final Numbers numbers;
  private final LatchWaits waits;
  private final NumberKey number;

  KeyLatch(Numbers numbers, LatchWaits waits, NumberKey number) {
    this.clientContext = number.channel().context();
    this.numbers = numbers;
    this.waits = waits;
    this.number = number;
  }

  @Override
  public Future<Boolean> trySet(long count) {
    if (count < 1) {
      return Future.failedFuture(
          ClientErrors.invalid("latch count: found " + count + ", expected 1 or more"));
    }
    return number.set(0, count, Deadline.NEVER);
  }

  @Override
  public Future<Long> count() {
    return number.read(Deadline.NEVER).map(Seen::number);
  }

  @Override
  public Future<Long> countDown() {
    return numbers.add(number, -1);
  }

  @Override
  public Future<Void> await() {
    return await(CallCancellation.current()).mapEmpty();
  }

  /** Whether it is open, or opens before {@code stop} completes. */
  public Future<Boolean> await(Future<?> stop) {
    return clientContext.call(
        () ->
            clientContext
                .retry(() -> number.read(Deadline.NEVER), () -> !stop.isComplete())
                .compose(
                    seen ->
                        seen.isMissing() || stop.isComplete()
                            ? Future.succeededFuture(seen.isMissing())
                            : waits.await(number, seen, stop)));
  }
}
