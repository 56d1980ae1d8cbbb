package io.balsa.client.scope;

import io.balsa.client.Routine;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats a round of waiting for a hold and working under it, until it is closed. */
final class Rounds implements Routine {
  private static final Logger LOG = LoggerFactory.getLogger(Rounds.class);
  private static final long CLOSE_MILLIS = 30_000;

  /** A failure of the application's work, as opposed to one of the cluster. */
  static final class WorkFailure extends Exception {
    private static final long serialVersionUID = 1L;

    WorkFailure(Throwable cause) {
      super(null, cause, false, false);
    }
  }

  private final ClientContext clientContext;
  private final Scheduler scheduler;
  private final String name;
  private final Function<Future<?>, Future<Long>> round;
  private final Backoff ofWork = Backoff.ofWork();
  private final Backoff ofCluster = Backoff.ofFailures();
  private final Promise<Void> ended = Promise.promise();
  private Promise<Void> stop; // Of the round under way; null between two.
  private Scheduler.Pending timer = Scheduler.Pending.NONE;
  private boolean isClosed;
  private boolean isInOutage;

  /**
   * Not started yet.
   *
   * @param name for the log
   * @param round gets a future that completes if it should stop, and gives the milliseconds until
   *     the next round
   */
  Rounds(ClientContext clientContext, String name, Function<Future<?>, Future<Long>> round) {
    this.clientContext = clientContext;
    this.scheduler = clientContext.scheduler();
    this.name = name;
    this.round = round;
  }

  /** Succeeds when it is closed, and no round is under way. */
  Future<Void> ended() {
    return ended.future();
  }

  /** Begins a round. On the scheduler. */
  void start() {
    if (isClosed || clientContext.isClosed()) {
      ended.tryComplete();
      return;
    }
    stop = Promise.promise();
    round.apply(stop.future()).onComplete(this::next);
  }

  private void next(AsyncResult<Long> outcome) {
    stop = null;
    if (isClosed || clientContext.isClosed()) {
      ended.tryComplete();
    } else {
      timer = scheduler.after(delayMillis(outcome), this::start);
    }
  }

  private long delayMillis(AsyncResult<Long> outcome) {
    boolean wasInOutage = isInOutage;
    isInOutage = outcome.failed() && !(outcome.cause() instanceof WorkFailure);
    if (isInOutage) {
      if (!wasInOutage) {
        LOG.warn(
            "cannot go on, and keeps trying {} reason=\"{}\"", name, outcome.cause().getMessage());
      }
      return ofCluster.nextMillis(scheduler.random());
    }
    ofCluster.reset();
    if (outcome.succeeded()) {
      ofWork.reset();
      return outcome.result();
    }
    LOG.warn("work failed, and will run again {}", name, outcome.cause().getCause());
    return ofWork.nextMillis(scheduler.random());
  }

  /** Begins no further round, and stops the present one. On the scheduler. */
  void stop() {
    isClosed = true;
    timer.cancel();
    if (stop == null) {
      ended.tryComplete();
    } else {
      stop.tryComplete();
    }
  }

  @Override
  public Future<Void> close() {
    return clientContext.release(
        () -> {
          stop();
          Promise<Void> closed = Promise.promise();
          Scheduler.Pending limit =
              scheduler.after(CLOSE_MILLIS, () -> closed.tryFail(stillRunning()));
          ended().onComplete(none -> closed.tryComplete());
          return closed.future().andThen(done -> limit.cancel());
        });
  }

  private Throwable stillRunning() {
    return ClientErrors.unanswered(
        name + ": the work has not stopped within " + CLOSE_MILLIS + " ms, and keeps its hold");
  }
}
