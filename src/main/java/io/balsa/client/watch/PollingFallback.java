package io.balsa.client.watch;

import io.balsa.client.WatchOptions;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a client's waiters poll while the members refuse watches, for example because another
 * client has filled their memory for watches. A waiter is a lock, latch, job, registration or
 * leader observer that reads some keys and then watches them.
 *
 * <p>After one refusal, the waiters' watches are no longer sent. Each fails with a {@link
 * WatchRefusedException} after a short delay, and its waiter reads the keys again. Meanwhile, one
 * probe at a time checks whether a watch is accepted again. This class is thread-safe.
 *
 * <p>The client logs a warning, and each waiter polls about once a second.
 */
final class PollingFallback {
  private static final Logger LOG = LoggerFactory.getLogger(PollingFallback.class);
  private static final long PROBE_MILLIS = 5_000;
  // Refusals that are closer together than this time share one warning.
  private static final long QUIET_MILLIS = 60_000;

  private final Watches watches;
  private final Scheduler scheduler;
  private final Backoff backoff = Backoff.ofFailures();
  private WatchOptions refused; // The last refused watch; null while watches are accepted.
  private Deadline nextProbe = Deadline.NEVER;
  private Deadline nextWarning; // Null before the first warning.

  PollingFallback(Watches watches, Scheduler scheduler) {
    this.watches = watches;
    this.scheduler = scheduler;
  }

  /** Takes the failure of an attempt to open a watch, and returns whether its waiter must poll. */
  synchronized boolean takesOver(WatchOptions options, Throwable failure) {
    boolean isFull = ClientErrors.isOverload(failure);
    if (isFull) {
      onRefusal(options, failure);
    }
    return isFull;
  }

  private void onRefusal(WatchOptions options, Throwable refusal) {
    if (nextWarning == null || (refused == null && nextWarning.hasPassed())) {
      LOG.warn(
          "the cluster refuses watches; locks, elections, latches, jobs and registrations poll instead, and react more slowly reason=\"{}\"",
          refusal.getMessage());
    }
    refused = new WatchOptions(options).setFrom(0);
    nextProbe = Deadline.in(PROBE_MILLIS, scheduler);
    nextWarning = Deadline.in(QUIET_MILLIS, scheduler);
  }

  /** Returns whether waiters must poll, and starts a probe if one is due. */
  synchronized boolean mustPoll() {
    if (refused != null && nextProbe.hasPassed()) {
      nextProbe = Deadline.NEVER;
      WatchOptions options = refused;
      scheduler.later(() -> probe(options));
    }
    return refused != null;
  }

  /** Returns how long a waiter pauses before its next read. */
  synchronized long nextDelayMillis(RandomGenerator random) {
    return backoff.nextMillis(random);
  }

  private void probe(WatchOptions options) {
    watches
        .watch(options)
        .onSuccess(opened -> opened.close())
        .onComplete(outcome -> onProbed(options, outcome.cause()));
  }

  private synchronized void onProbed(WatchOptions options, Throwable failure) {
    if (!takesOver(options, failure)) {
      // After any other failure, the waiters' own watches find out what is wrong.
      refused = null;
      backoff.reset();
    }
  }
}
