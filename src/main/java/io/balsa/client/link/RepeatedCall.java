package io.balsa.client.link;

import io.balsa.client.BalsaException;
import io.balsa.client.core.Scheduler;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * One request with all its attempts, as its {@link Repetition} decides. It lives on the context of
 * its caller; its methods may be called on any thread.
 */
public final class RepeatedCall<T> {
  private final Scheduler scheduler;
  private final Repetition repetition;
  private final Starter<T> starter;
  private final Promise<T> outcome = Promise.promise();
  private Attempted<T> attempt; // Null between two of them.
  private boolean closed;
  private boolean done;

  /** Starts an attempt on the context of the call. */
  public interface Starter<T> {
    Attempted<T> start(long limitMillis);
  }

  /** An attempt under way. */
  public interface Attempted<T> {
    /** Fails with a {@link FaultException}. */
    Future<T> outcome();

    /** Ends the attempt. */
    void close();
  }

  RepeatedCall(Scheduler scheduler, Repetition repetition, Starter<T> starter) {
    this.scheduler = scheduler;
    this.repetition = repetition;
    this.starter = starter;
  }

  /** Completes on the context. */
  Future<T> outcome() {
    return outcome.future();
  }

  /** Makes the first attempt, a little later: so many that fail at once stand behind each other. */
  void begin() {
    scheduler.later(this::attempt);
  }

  /** Fails the call if it is not done. */
  void close() {
    scheduler.run(
        () -> {
          closed = true;
          if (attempt != null) {
            attempt.close();
          } else {
            fail(repetition.giveUp(Fault.closed(false)));
          }
        });
  }

  /** Ends the present attempt if it is on this connection, unless the call is a plain write. */
  void abandon(Object connection, Fault fault) {
    scheduler.run(
        () -> {
          if (attempt instanceof ConnectedAttempt<?, ?> sent
              && connection.equals(sent.connection())
              && repetition.effect() != Effect.WRITE) {
            sent.abandon(fault);
          }
        });
  }

  /** Fails the call without an attempt. */
  void refuse(Fault fault) {
    scheduler.run(() -> fail(repetition.giveUp(fault)));
  }

  private void attempt() {
    if (done) {
      return;
    }
    long limitMillis = repetition.limitMillis(scheduler.nanos());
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
    Repetition.Step step = repetition.after(fault, scheduler.nanos(), scheduler.random());
    if (step.failure() != null) {
      fail(step.failure());
    } else if (step.delayMillis() == 0) {
      attempt();
    } else {
      scheduler.after(step.delayMillis(), this::attempt);
    }
  }

  private void fail(BalsaException failure) {
    if (!done) {
      done = true;
      outcome.fail(failure);
    }
  }
}
