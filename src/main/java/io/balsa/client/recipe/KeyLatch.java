package io.balsa.client.recipe;

import io.balsa.client.Latch;
import io.balsa.client.core.CallCancellation;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.recipe.NumberKey.Seen;
import io.balsa.client.watch.DeletionWatch;
import io.balsa.client.watch.Watches;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;

/** A latch that is closed while its key exists. The value of the key is the count. */
public final class KeyLatch implements Latch {
  private final ClientContext clientContext;
  private final Numbers numbers;
  private final Watches watches;
  private final NumberKey number;

  KeyLatch(Numbers numbers, Watches watches, NumberKey number) {
    this.clientContext = number.channel().context();
    this.numbers = numbers;
    this.watches = watches;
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
    return clientContext.call(() -> new Wait(stop).start());
  }

  /** One caller's wait. It reads the key, watches it, and reads it again if the watch ends. */
  private final class Wait {
    private final Promise<Boolean> open = Promise.promise();
    private final Future<?> stop;
    private Seen earlier; // Null before the first read.
    private DeletionWatch watch; // Null before the first watch.

    Wait(Future<?> stop) {
      this.stop = stop;
    }

    Future<Boolean> start() {
      look();
      return open.future();
    }

    private void look() {
      clientContext
          .retry(() -> number.read(Deadline.NEVER), () -> !stop.isComplete())
          .onSuccess(this::onRead)
          .onFailure(open::fail);
    }

    private void onRead(Seen seen) {
      // The latch may have opened and been set again since the earlier read.
      boolean hasOpened =
          seen.isMissing() || (earlier != null && seen.createRevision() > earlier.revision());
      if (hasOpened || stop.isComplete()) {
        open.complete(hasOpened);
        return;
      }
      watch = DeletionWatch.orPolling(watches, Buffer.buffer(number.key()), seen.revision() + 1);
      if (earlier == null) { // A listener for each poll would accumulate.
        stop.onComplete(none -> clientContext.scheduler().run(() -> watch.cancel()));
      }
      earlier = seen;
      watch.deleted().onSuccess(this::onWatchEnded).onFailure(open::fail);
    }

    private void onWatchEnded(boolean isDeleted) {
      if (isDeleted || stop.isComplete()) {
        open.complete(isDeleted);
      } else {
        look();
      }
    }
  }
}
