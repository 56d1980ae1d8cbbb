package io.balsa.client.watch;

import io.balsa.client.GetOptions;
import io.balsa.client.WatchOptions;
import io.balsa.client.WatchStream;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.WithdrawableFuture;
import io.balsa.client.link.Channel;
import io.balsa.client.link.LinkCalls;
import io.balsa.net.ForeignText;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the subscriptions of an embedded member's client wait until that member first has a quorum.
 * An application that failed to start instead would take along the member that the others need for
 * their quorum. This class is thread-safe.
 */
public final class FirstQuorum {
  private static final Logger LOG = LoggerFactory.getLogger(FirstQuorum.class);
  private static final String PROBED_KEY = "balsa/health"; // Need not exist.

  private final Watches watches;
  private final Channel channel;

  /** Creates the state of a client that waits for nothing, until {@link #expect} is called. */
  public FirstQuorum(Watches watches) {
    this.watches = watches;
    this.channel = watches.channel();
  }

  /**
   * Lets subscriptions wait from now on, until the member has served a linearizable read. Knowing a
   * leader is not enough, because the member may still have to catch up.
   *
   * @param firstLeader begins the reading; the member would log each earlier read as timed out
   */
  public void expect(Future<Void> firstLeader) {
    ClientContext context = channel.context();
    context.setStarting(true);
    Supplier<Future<Void>> read =
        () -> channel.send(LinkCalls.get(Buffer.buffer(PROBED_KEY), new GetOptions())).mapEmpty();
    Runnable probe = () -> context.retry(read, this::isPending).onComplete(_ -> stopWaiting());
    firstLeader.onSuccess(_ -> context.scheduler().later(probe));
  }

  /** Lets subscriptions fail without a quorum from now on. */
  public void stopWaiting() {
    channel.context().setStarting(false);
  }

  public boolean isPending() {
    return channel.context().isStarting();
  }

  /** Opens a watch, whose outage limit also limits its wait for the first quorum. */
  public Future<WatchStream> watch(WatchOptions options) {
    if (!isPending()) {
      return watches.watch(options);
    }
    WatchOptions copy = new WatchOptions(options);
    return WithdrawableFuture.of(
        withdrawn ->
            retry("a watch", Outage.limitMillis(copy), withdrawn, () -> watches.watch(copy)),
        WatchStream::close);
  }

  /**
   * Sends the read with which a subscription begins, and repeats it while the first quorum is
   * pending.
   *
   * @param subscription what is being opened, for the log
   * @param abandoned completes when the caller stops waiting
   */
  public <T> Future<T> read(String subscription, Future<?> abandoned, Supplier<Future<T>> read) {
    return retry(subscription, Outage.ENDLESS, abandoned, read);
  }

  private <T> Future<T> retry(
      String subscription, long limitMillis, Future<?> abandoned, Supplier<Future<T>> request) {
    // An attempt that began before the quorum may time out just after it, and must be repeated.
    AtomicBoolean wasEarly = new AtomicBoolean();
    AtomicBoolean hasInformed = new AtomicBoolean();
    AtomicBoolean hasWarned = new AtomicBoolean();
    Supplier<Future<T>> attempt =
        () -> {
          wasEarly.set(isPending());
          return request
              .get()
              .andThen(
                  (_, failure) -> {
                    boolean isUsual = channel.context().isInUsualStart();
                    if (isWaiting(failure, abandoned)
                        && !(isUsual ? hasInformed : hasWarned).getAndSet(true)) {
                      logWait(subscription, failure, isUsual);
                    }
                  });
        };
    return Outage.retry(
        channel, limitMillis, attempt, () -> wasEarly.get() && !abandoned.isComplete());
  }

  private static void logWait(String subscription, Throwable failure, boolean isUsual) {
    String line =
        "waiting for this member's first quorum; start the other members, or diagnose the cluster subscription=\"{}\" reason=\"{}\"";
    if (isUsual) {
      LOG.info(line, ForeignText.of(subscription), failure.getMessage());
    } else {
      LOG.warn(line, ForeignText.of(subscription), failure.getMessage());
    }
  }

  private boolean isWaiting(Throwable failure, Future<?> abandoned) {
    return isPending() && ClientErrors.isTemporary(failure) && !abandoned.isComplete();
  }
}
