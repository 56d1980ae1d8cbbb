package io.balsa.client.core;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Runs actions one at a time, and is the client's only source of time and randomness. */
public interface Scheduler {
  /** A timer or a hook that has not run yet. */
  interface Pending {
    /** Stands for none. */
    Pending NONE = () -> {};

    /** Has no effect once the action has run. */
    void cancel();
  }

  /** The monotonic clock. Any thread. */
  long nanos();

  /** The time of day, in milliseconds since the epoch. It may jump. Any thread. */
  long wallMillis();

  /** For use on the calling thread, and not to be kept. */
  RandomGenerator random();

  /** The name of this process, for people. Completes on this scheduler. */
  default Future<String> processName() {
    return ProcessName.get(this);
  }

  /** Whether the caller runs on this scheduler. */
  boolean isCurrent();

  /** Runs an action in a later turn. Any thread. */
  void later(Runnable action);

  /** Runs an action after at least 1 ms. Cancel it on this scheduler. */
  Pending after(long millis, Runnable action);

  /** The scheduler of the calling verticle, or else the one for handlers outside of verticles. */
  Scheduler ofCaller();

  /**
   * The same outcome, whose handlers do not run as a part of this scheduler: what they throw is the
   * application's.
   */
  default <T> Future<T> forApplication(Future<T> outcome) {
    return outcome;
  }

  /** Calls a handler of the application. What it throws is reported, and not thrown. */
  <T> void dispatch(T item, Handler<T> handler);

  /** Whether this is the scheduler of a verticle that was undeployed. */
  boolean hasEnded();

  /**
   * Runs an action when {@link #hasEnded} becomes true; at once if it is. The undeployment waits
   * for its result.
   */
  Pending onEnd(Supplier<Future<?>> action);

  /** Runs an action now if the caller is on this scheduler, and else in a later turn. */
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

  /** Completes on this scheduler, after this time. */
  default Future<Void> delay(long millis) {
    Promise<Void> over = Promise.promise();
    after(millis, over::complete);
    return over.future();
  }
}
