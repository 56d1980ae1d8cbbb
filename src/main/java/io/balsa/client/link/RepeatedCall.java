package io.balsa.client.link;

import io.balsa.client.BalsaException;
import io.balsa.client.core.Scheduler;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.LongSupplier;

/**
 * One request with all its attempts, as its {@link Repetition} decides. It lives on the context of
 * its caller; its methods may be called on any thread.
 */
public final class RepeatedCall<T> {
  private final Scheduler scheduler;
  private final Repetition repetition;
  private final LongSupplier latencyMillis;
  private final Gate gate;
  private final Starter<T> starter;
  private final Promise<T> outcome = Promise.promise();
  private Attempted<T> attempt; // Null between two of them.
  private Scheduler.Pending expiry = Scheduler.Pending.NONE; // While it waits for its turn.
  private int attempts;
  private boolean isAnswered;
  private boolean closed;
  private boolean done;

  /** Delays or prevents an attempt. */
  public interface Gate {
    /** Lets every attempt pass at once. */
    Gate OPEN = (scheduler, restMillis) -> Future.succeededFuture();

    /**
     * Completes on the scheduler. A failure is a {@link FaultException}, and ends the call.
     *
     * @param restMillis until the call's deadline
     */
    Future<Void> pass(Scheduler scheduler, long restMillis);
  }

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

  /**
   * Not begun yet.
   *
   * @param latencyMillis how long the link's answers take now; 0 if that is not known
   */
  RepeatedCall(
      Scheduler scheduler,
      Repetition repetition,
      LongSupplier latencyMillis,
      Gate gate,
      Starter<T> starter) {
    this.gate = gate;
    this.latencyMillis = latencyMillis;
    this.scheduler = scheduler;
    this.repetition = repetition;
    this.starter = starter;
  }

  /** Completes on the context. */
  Future<T> outcome() {
    return outcome.future();
  }

  /** Whether a member has answered the first attempt for good. On the context. */
  boolean isAnsweredAtOnce() {
    return isAnswered && attempts == 1;
  }

  /** Fails the call at its deadline, unless it has begun by then. */
  void awaitTurn() {
    scheduler.run(
        () -> {
          if (!done && attempts == 0) {
            expiry = scheduler.after(repetition.restMillis(scheduler.nanos()), this::expire);
          }
        });
  }

  /** Fails a call that has waited too long for its turn. */
  void expire() {
    scheduler.run(() -> fail(repetition.expired()));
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

  /**
   * Ends the present attempt if it is on this connection. That of a plain write goes on.
   *
   * @param ifLeftBehind runs in that case
   */
  void abandon(Object connection, Fault fault, Runnable ifLeftBehind) {
    scheduler.run(
        () -> {
          if (attempt instanceof ConnectedAttempt<?, ?> sent
              && connection.equals(sent.connection())) {
            if (repetition.effect() == Effect.WRITE) {
              ifLeftBehind.run();
            } else {
              sent.abandon(fault);
            }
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
    Future<Void> passed = gate.pass(scheduler, repetition.restMillis(scheduler.nanos()));
    if (passed.succeeded()) {
      send();
    } else {
      passed.onComplete(
          none -> send(), cause -> fail(repetition.giveUp(((FaultException) cause).fault())));
    }
  }

  private void send() {
    if (done) {
      return;
    }
    expiry.cancel();
    repetition.expect(latencyMillis.getAsLong());
    long limitMillis = repetition.limitMillis(scheduler.nanos());
    if (limitMillis <= 0) {
      fail(repetition.expired());
      return;
    }
    attempts++;
    attempt = starter.start(limitMillis);
    attempt.outcome().onComplete(this::attempted);
  }

  private void attempted(AsyncResult<T> result) {
    attempt = null;
    if (result.succeeded()) {
      isAnswered = true;
      if (!done) {
        done = true;
        outcome.complete(result.result());
      }
      return;
    }
    Fault fault = ((FaultException) result.cause()).fault();
    isAnswered = !fault.isTransient();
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
      expiry.cancel();
      outcome.fail(failure);
    }
  }
}
