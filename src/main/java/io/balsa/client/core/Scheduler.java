package io.balsa.client.core;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Runs a client's actions one at a time, and provides its clocks, timers and random numbers.
 *
 * <p>The client uses no other source of time or randomness. The same code can therefore run on a
 * Vert.x context in production, and deterministically in the simulator.
 *
 * <p>A test store treats timers by their purpose, so choose {@link #forCalendar}, {@link
 * #forRenewals} or {@link #forSteps} where one fits. Other timers, such as time limits, run in real
 * time there. Everywhere else, those three methods return the scheduler itself.
 */
public interface Scheduler {
  /** A timer or a hook that has not run yet. */
  interface Pending {
    /** A placeholder with nothing to cancel. */
    Pending NONE = () -> {};

    /** Cancels the action, unless it has already run. */
    void cancel();
  }

  /** Reads the monotonic clock. Any thread may call this. */
  long nanos();

  /** Reads the wall clock, which may jump, in epoch milliseconds. Any thread may call this. */
  long wallMillis();

  /** Returns a random generator for the calling thread. Do not store it. */
  RandomGenerator random();

  /** Looks up a human-readable name for this process. The future completes on this scheduler. */
  default Future<String> processName() {
    return ProcessName.get(this);
  }

  /** Whether the caller runs on this scheduler. */
  boolean isCurrent();

  /** Queues an action to run later on this scheduler. Any thread may call this. */
  void later(Runnable action);

  /** Runs an action after a delay, which is at least 1 ms. Cancel it only on this scheduler. */
  Pending after(long millis, Runnable action);

  /**
   * Returns the scheduler for the application's own times, such as a job's schedule or a key's
   * expiry. In a test store, only the test moves its clock, and a delay of 0 means a step.
   */
  default Scheduler forCalendar() {
    return this;
  }

  /**
   * Returns the scheduler that times the renewals and the loss of leases. In a test store, its
   * clock moves only while the client cannot renew.
   */
  default Scheduler forRenewals() {
    return this;
  }

  /**
   * Returns the scheduler for a delay that only paces the client, such as that before a retry. A
   * test store cuts such a delay short, and waits for what follows it.
   */
  default Scheduler forSteps() {
    return this;
  }

  /** Returns the hooks of the test store to which the client belongs, if any. */
  default TestHooks hooks() {
    return TestHooks.NONE;
  }

  /**
   * Returns the calling verticle's scheduler. Outside of verticles, returns the scheduler that runs
   * the application's handlers.
   */
  Scheduler ofCaller();

  /**
   * Wraps a future so that its handlers do not run as part of this scheduler. Exceptions that they
   * throw are then attributed to the application.
   */
  default <T> Future<T> forApplication(Future<T> outcome) {
    return outcome;
  }

  /** Runs an action now, in the way that {@link #forApplication} runs a future's handlers. */
  default void runAsApplication(Runnable action) {
    action.run();
  }

  /** Calls an application's handler. Its exceptions are reported instead of propagated. */
  <T> void dispatch(T item, Handler<T> handler);

  /**
   * Completes, on any thread, once the ordered {@code executeBlocking} steps that were started on
   * this scheduler have ended.
   */
  default Future<?> blockingStepsEnded() {
    return Future.succeededFuture();
  }

  /**
   * Runs a quick check of threads or of the garbage collector about once a second, on another
   * thread. Any thread may cancel it. The simulator never runs it, because neither is simulated.
   */
  default Pending inspectRegularly(Runnable check) {
    return Pending.NONE;
  }

  /** Whether this is the scheduler of a verticle, which may have been undeployed. */
  default boolean belongsToVerticle() {
    return false;
  }

  /** Whether this is the scheduler of a verticle that was undeployed. */
  boolean hasEnded();

  /**
   * Runs an action when {@link #hasEnded} becomes true, or at once if it already is. The
   * undeployment waits for the action's future.
   */
  Pending onEnd(Supplier<Future<?>> action);

  /** Runs an action now if the caller is on this scheduler, and otherwise queues it. */
  default void run(Runnable action) {
    if (isCurrent()) {
      action.run();
    } else {
      later(action);
    }
  }

  /** Completes on this scheduler, after the next delay of the backoff. */
  default Future<Void> pause(Backoff backoff) {
    return delay(backoff.nextMillis(random()));
  }

  /**
   * Returns a future that completes on this scheduler after the given {@linkplain #forSteps pacing
   * delay}.
   */
  default Future<Void> delay(long millis) {
    Promise<Void> over = Promise.promise();
    forSteps().after(millis, over::complete);
    return over.future();
  }
}
