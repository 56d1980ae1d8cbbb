package io.balsa.client.watch;

import io.balsa.client.RefusedException;
import io.balsa.client.WatchOptions;
import io.balsa.client.WatchStream;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import io.balsa.net.ForeignText;
import io.vertx.core.Future;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles outages and refusals for a stream that reads some keys and then watches them, such as a
 * mirror. Unlike a plain watch, such a stream can recover by reading the keys again.
 *
 * <p>An instance is confined to the scheduler of its stream.
 */
public final class StreamRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(StreamRecovery.class);
  // A stream that waits for its next attempt notices within this time that it or its client is
  // closed.
  private static final long CLOSE_CHECK_MILLIS = 1_000;

  private final Watches watches;
  private final Scheduler scheduler;
  private final String stream;
  private final String prefix;
  private final BooleanSupplier isWanted;
  // The delays are long, because each attempt may cost a member a password hash.
  private final Backoff backoff = Backoff.ofWork();
  private boolean isInterrupted; // A warning was logged, and no watch has opened since.
  private boolean hasFailedToOpen;

  /**
   * Creates the recovery of one stream.
   *
   * @param stream the kind of stream for the log, such as {@code mirror}
   * @param prefix the stream's prefix or key, for the log
   * @param isWanted whether the stream is still open
   */
  public StreamRecovery(
      Watches watches,
      Scheduler scheduler,
      String stream,
      String prefix,
      BooleanSupplier isWanted) {
    this.watches = watches;
    this.scheduler = scheduler;
    this.stream = stream;
    this.prefix = ForeignText.of(prefix);
    this.isWanted = isWanted;
  }

  /** Whether the cluster has refused the user's credentials or permissions. */
  public static boolean isRefusal(Throwable failure) {
    return ClientErrors.isDenied(failure)
        || (failure instanceof RefusedException refused && ClientErrors.needsToken(refused));
  }

  /**
   * Opens a watch, and keeps trying for the outage limit of its options. Instead of resuming after
   * no member could be reached, the future or the watch fails with a {@link
   * UncertainHistoryException}. If the members have no room for the watch, it fails with a {@link
   * WatchRefusedException}. In both cases, the stream must read its keys again.
   */
  public Future<WatchStream> watch(WatchOptions options) {
    return open(options, /* canPoll= */ true).map(watch -> watch);
  }

  /** Works like {@link #watch}, but waits for room unless the keys are few enough to poll. */
  Future<ResumingWatch> open(WatchOptions options, boolean canPoll) {
    hasFailedToOpen = false;
    return Outage.retry(
            watches.channel(),
            Outage.limitMillis(options),
            () -> watches.inOneHistory(options, canPoll).onFailure(this::notOpened),
            isWanted)
        .compose(this::opened);
  }

  private void notOpened(Throwable failure) {
    if (ClientErrors.isTemporary(failure)) {
      hasFailedToOpen |= Outage.mayHideRestart(failure);
      warnOnce("no member serves a " + stream, failure);
    }
  }

  private Future<ResumingWatch> opened(ResumingWatch watch) {
    if (hasFailedToOpen) {
      watch.close();
      return Future.failedFuture(new UncertainHistoryException());
    }
    backoff.reset();
    if (isInterrupted) {
      isInterrupted = false;
      LOG.info("{} resumed prefix=\"{}\"", stream, prefix);
    }
    return Future.succeededFuture(watch);
  }

  /** Runs {@code reload} after a delay, which grows until a watch has opened again. */
  public void retryAfterRefusal(Throwable refusal, Runnable reload) {
    warnOnce("the cluster refuses a " + stream, refusal);
    runAt(Deadline.in(backoff.nextMillis(scheduler.random()), scheduler), reload);
  }

  private void runAt(Deadline due, Runnable reload) {
    if (!isWanted.getAsBoolean()) {
      return;
    }
    long millis = due.remainingMillis();
    if (millis <= 0 || watches.channel().context().isClosed()) {
      reload.run(); // A closed client refuses the read, which ends the stream.
    } else {
      scheduler.after(Math.min(millis, CLOSE_CHECK_MILLIS), () -> runAt(due, reload));
    }
  }

  private void warnOnce(String event, Throwable failure) {
    if (!isInterrupted) {
      isInterrupted = true;
      LOG.warn("{}, trying again prefix=\"{}\" reason=\"{}\"", event, prefix, failure.getMessage());
    }
  }
}
