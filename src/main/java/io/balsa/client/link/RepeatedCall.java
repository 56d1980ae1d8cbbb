package io.balsa.client.link;

import io.balsa.client.BalsaException;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.concurrent.ThreadLocalRandom;

/**
 * One request with all its attempts, as its {@link Repetition} decides. It lives on the context of
 * its caller; its methods may be called on any thread.
 */
final class RepeatedCall<T> {
  private final Vertx vertx;
  private final Context context;
  private final Repetition repetition;
  private final Starter<T> starter;
  private final Promise<T> outcome = Promise.promise();
  private Attempted<T> attempt; // Null between two of them.
  private boolean closed;
  private boolean done;

  /** Starts an attempt on the context of the call. */
  interface Starter<T> {
    Attempted<T> start(long limitMillis);
  }

  /** An attempt under way. */
  interface Attempted<T> {
    /** Fails with a {@link FaultException}. */
    Future<T> outcome();

    /** Ends the attempt. */
    void close();

    /** The token that was sent; null for none. */
    default String token() {
      return null;
    }
  }

  RepeatedCall(Vertx vertx, Context context, Repetition repetition, Starter<T> starter) {
    this.vertx = vertx;
    this.context = context;
    this.repetition = repetition;
    this.starter = starter;
  }

  /** Completes on the context. */
  Future<T> outcome() {
    return outcome.future();
  }

  /** Makes the first attempt, a little later: so many that fail at once stand behind each other. */
  void begin() {
    context.runOnContext(none -> attempt());
  }

  /** Fails the call if it is not done. */
  void close() {
    onContext(
        () -> {
          closed = true;
          if (attempt != null) {
            attempt.close();
          } else {
            fail(repetition.giveUp(Fault.closed(false)));
          }
        });
  }

  /** Fails the call without an attempt. */
  void refuse(Fault fault) {
    onContext(() -> fail(repetition.giveUp(fault)));
  }

  private void onContext(Runnable work) {
    if (Vertx.currentContext() == context) {
      work.run();
    } else {
      context.runOnContext(none -> work.run());
    }
  }

  private void attempt() {
    if (done) {
      return;
    }
    long limitMillis = repetition.limitMillis(System.nanoTime());
    if (limitMillis <= 0) {
      fail(repetition.expired());
      return;
    }
    attempt = starter.start(limitMillis);
    attempt.outcome().onComplete(this::attempted);
  }

  private void attempted(AsyncResult<T> result) {
    attempt = null;
    if (result.succeeded()) {
      if (!done) {
        done = true;
        outcome.complete(result.result());
      }
      return;
    }
    Fault fault = ((FaultException) result.cause()).fault();
    if (closed) {
      fail(repetition.giveUp(fault));
      return;
    }
    Repetition.Step step = repetition.after(fault, System.nanoTime(), ThreadLocalRandom.current());
    if (step.failure() != null) {
      fail(step.failure());
    } else if (step.delayMillis() == 0) {
      attempt();
    } else {
      CallTimer.after(vertx, step.delayMillis(), this::attempt);
    }
  }

  private void fail(BalsaException failure) {
    if (!done) {
      done = true;
      outcome.fail(failure);
    }
  }
}
