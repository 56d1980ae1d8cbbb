package io.balsa.jdk;

import io.balsa.client.ErrorKinds;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.scope.Shutdown;
import io.balsa.client.spi.InternalClient;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Counts the calls that are opening a {@link Subscription}, and ends them when the store closes or
 * the JVM exits. Such a call may wait without a deadline for a good value or a first quorum, and a
 * framework's shutdown hook may in turn wait for the thread that has made the call. This class is
 * thread-safe.
 */
final class PendingSubscriptions {
  private static final int CONFLICT = 409;
  // No shutdown hook can be added once the JVM exits, and a wait may begin after that.
  private static final long CHECK_MILLIS = 100;

  private final Loop loop;
  private final AtomicInteger count = new AtomicInteger();

  PendingSubscriptions(Loop loop) {
    this.loop = loop;
  }

  /** Works like {@link Loop#open}. */
  <T extends Subscription> Call<T> open(
      InternalClient client, Function<Future<?>, Future<T>> work) {
    Promise<Throwable> stop = Promise.promise();
    return loop.<T>open(
            over -> {
              count.incrementAndGet();
              long timer = loop.vertx().setPeriodic(CHECK_MILLIS, _ -> check(client, stop));
              over.onComplete(_ -> forget(timer));
              return work.apply(over);
            },
            Subscription::releaser)
        .until(stop.future());
  }

  /**
   * Opens a subscription whose stream would wait for the cluster without a deadline. A read comes
   * first, which has a deadline once the member has had its first quorum.
   *
   * @param subscription what is being opened, for the log
   */
  <T extends Subscription> Call<T> openAfter(
      InternalClient client,
      String subscription,
      Supplier<Future<Void>> read,
      Function<Future<?>, Future<T>> work) {
    return open(
            client,
            over ->
                client.firstQuorum().read(subscription, over, read).compose(_ -> work.apply(over)))
        .endless();
  }

  private void check(InternalClient client, Promise<Throwable> stop) {
    boolean mayBeEndless = client.firstQuorum().isPending() || !client.badValues().isEmpty();
    if (loop.isClosed()) {
      stop.tryComplete(loop.closedError());
    } else if (mayBeEndless && Shutdown.isJvmExiting()) {
      stop.tryComplete(
          ClientErrors.refused(CONFLICT, ErrorKinds.CLIENT_CLOSED, "the JVM is shutting down"));
    }
  }

  private void forget(long timer) {
    loop.vertx().cancelTimer(timer);
    if (!Shutdown.isJvmExiting()) { // A shutdown hook must not miss a call that the exit has ended.
      count.decrementAndGet();
    }
  }

  boolean isEmpty() {
    return count.get() == 0;
  }
}
