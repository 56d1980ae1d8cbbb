package io.balsa.load;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;

/** Keeps the requests of one event loop in flight, and measures them. */
final class LoadLoop {
  private static final long STRAGGLERS_MILLIS_MAX = 10_000;

  private final Vertx vertx;
  private final Operation operation;
  private final int places;
  private final Schedule schedule;
  private final LoadResult result;
  private final Promise<LoadResult> done = Promise.promise();
  private long begun;
  private int inFlight;
  private volatile long answered;

  /**
   * When requests are due, by {@link System#nanoTime}.
   *
   * @param interval from one to the next; 0 for a closed loop
   */
  record Schedule(long start, long end, double interval) {
    private long due(long number) {
      return start + (long) (number * interval);
    }

    private boolean isOpen() {
      return interval > 0;
    }
  }

  /**
   * Must be called on the event loop.
   *
   * @param places how many requests may be in flight
   * @param result to which the measurements are added
   */
  LoadLoop(Vertx vertx, Operation operation, int places, Schedule schedule, LoadResult result) {
    this.vertx = vertx;
    this.operation = operation;
    this.places = places;
    this.schedule = schedule;
    this.result = result;
  }

  /** Begins; completes when the time is over and all is answered. */
  Future<LoadResult> start() {
    fill();
    vertx.setTimer(
        (schedule.end() - System.nanoTime()) / 1_000_000 + STRAGGLERS_MILLIS_MAX,
        none -> {
          for (; inFlight > 0 && !done.future().isComplete(); inFlight--) {
            result.failed(schedule.end(), "no answer");
          }
          done.tryComplete(result);
        });
    return done.future();
  }

  /** How many requests succeeded. Any thread may ask. */
  long answered() {
    return answered;
  }

  /** Begins what is due, as far as there are places. */
  void fill() {
    long now = System.nanoTime();
    while (inFlight < places && now < schedule.end()) {
      long due = schedule.isOpen() ? schedule.due(begun) : now;
      if (due > now) {
        return;
      }
      begun++;
      inFlight++;
      operation
          .begin(due)
          .onComplete(
              none -> take(due, null),
              // On a closed connection requests fail at once: to go on here would fill the stack.
              failure -> vertx.runOnContext(none -> take(due, failure)));
    }
    if (inFlight == 0 && now >= schedule.end() && !done.future().isComplete()) {
      end();
    }
  }

  private void take(long due, Throwable failure) {
    if (done.future().isComplete()) {
      return; // Given up.
    }
    inFlight--;
    if (failure == null) {
      answered++;
      result.answered(due);
    } else {
      result.failed(due, String.valueOf(failure.getMessage()));
    }
    fill();
  }

  private void end() {
    if (schedule.isOpen()) { // What had no place until the end would have waited longest.
      for (long number = begun; schedule.due(number) < schedule.end(); number++) {
        result.failed(schedule.due(number), "not sent in time");
      }
    }
    done.tryComplete(result);
  }
}
