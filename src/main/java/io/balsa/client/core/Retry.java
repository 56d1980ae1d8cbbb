package io.balsa.client.core;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Retries a request with backoff until it succeeds, fails permanently or reaches its deadline. The
 * request must be safe to send more than once.
 */
public final class Retry<T> {
  private final Scheduler scheduler;
  private final Deadline deadline;
  private final Predicate<Throwable> isWanted;
  private final Supplier<Future<T>> request;
  private final Backoff backoff = Backoff.ofFailures();
  private final Promise<T> outcome = Promise.promise();

  private Retry(
      Scheduler scheduler,
      Deadline deadline,
      Predicate<Throwable> isWanted,
      Supplier<Future<T>> request) {
    this.scheduler = scheduler;
    this.deadline = deadline;
    this.isWanted = isWanted;
    this.request = request;
  }

  /**
   * Sends the request and retries it after temporary failures. If no attempt succeeds, the result
   * has the last failure. Call this on the scheduler.
   *
   * @param deadline the time after which no retry starts
   * @param isWanted decides whether to retry after a given temporary failure
   */
  public static <T> Future<T> until(
      Scheduler scheduler,
      Deadline deadline,
      Predicate<Throwable> isWanted,
      Supplier<Future<T>> request) {
    Retry<T> retry = new Retry<>(scheduler, deadline, isWanted, request);
    retry.attempt();
    return retry.outcome.future();
  }

  private void attempt() {
    request.get().onComplete(outcome::complete, this::failed);
  }

  private void failed(Throwable failure) {
    if (!ClientErrors.isTemporary(failure) || !isWanted.test(failure)) {
      outcome.fail(failure);
      return;
    }
    long millis = backoff.nextMillis(scheduler.random());
    long remaining = deadline.remainingMillis();
    scheduler
        .forSteps()
        .after(
            Math.min(millis, remaining),
            millis < remaining ? this::attempt : () -> outcome.fail(failure));
  }
}
