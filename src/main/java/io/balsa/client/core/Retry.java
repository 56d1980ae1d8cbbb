package io.balsa.client.core;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Repeats a request that is safe to repeat, with backoff, while it fails temporarily. */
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
   * Must be called on the scheduler. Fails as the last attempt did.
   *
   * @param deadline no attempt begins after it
   * @param isWanted whether another attempt should follow this temporary failure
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
    scheduler.after(
        Math.min(millis, remaining),
        millis < remaining ? this::attempt : () -> outcome.fail(failure));
  }
}
