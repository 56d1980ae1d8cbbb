package io.balsa.client.recipe;

import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Retry;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.recipe.NumberKey.Seen;
import io.balsa.client.watch.DeletionWatch;
import io.balsa.client.watch.Watches;
import io.balsa.engine.request.Reply.LockPlace;
import io.balsa.engine.request.Request.LockWait.Until;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Waits for latches to open, with one wait for all of a client's callers that await the same latch.
 *
 * <p>A wait long-polls a member until the latch's key is gone, so count-downs cause no traffic. It
 * falls back to watching the key if the member has no room for the long poll. This class must be
 * used only on the client's scheduler.
 */
final class LatchWaits {
  /** A latch from one {@code trySet} until it opens. That opening releases no later caller. */
  private record Round(String key, long createRevision) {}

  private final Watches watches;
  private final ClientContext clientContext;
  private final Map<Round, Wait> waits = new LinkedHashMap<>();

  LatchWaits(Watches watches) {
    this.watches = watches;
    this.clientContext = watches.channel().context();
  }

  /**
   * Returns whether the latch opens before {@code stop} completes.
   *
   * @param closed the caller's own read, which has found the latch's key
   */
  Future<Boolean> await(NumberKey number, Seen closed, Future<?> stop) {
    Round round = new Round(number.key(), closed.createRevision());
    boolean isFirst = !waits.containsKey(round);
    Wait wait = waits.computeIfAbsent(round, absent -> new Wait(round, number, closed));
    Promise<Boolean> open = Promise.promise();
    wait.callers.add(open);
    if (isFirst) {
      wait.longPoll();
    }
    stop.onComplete(none -> clientContext.scheduler().run(() -> wait.leave(open)));
    return open.future();
  }

  /** Fails all callers, because the client is closed. */
  void cut() {
    List.copyOf(waits.values()).forEach(wait -> wait.fail(clientContext.closedError()));
  }

  private final class Wait {
    private final Round round;
    private final NumberKey number;
    private final Set<Promise<Boolean>> callers = new LinkedHashSet<>();
    private Seen closed; // The latest read.
    private DeletionWatch watch; // Null before the first watch.

    Wait(Round round, NumberKey number, Seen closed) {
      this.round = round;
      this.number = number;
      this.closed = closed;
    }

    /**
     * Removes a caller. A long poll cannot be cancelled, so this wait stays until the poll returns.
     * A caller that repeats short waits therefore reuses the poll.
     */
    void leave(Promise<Boolean> caller) {
      if (callers.remove(caller) && callers.isEmpty() && watch != null) {
        watch.cancel();
      }
      caller.tryComplete(false);
    }

    /** Returns whether to take the next step. Ends this wait if its last caller has left. */
    private boolean goesOn() {
      if (callers.isEmpty()) {
        waits.remove(round, this);
      }
      return !callers.isEmpty();
    }

    void longPoll() {
      if (!goesOn()) {
        return;
      }
      if (watches.mustPoll()) {
        watch();
        return;
      }
      Retry.until(
              clientContext.scheduler(),
              Deadline.NEVER,
              failure ->
                  !callers.isEmpty()
                      && !clientContext.isClosed()
                      && !ClientErrors.isOverload(failure),
              () ->
                  number
                      .channel()
                      .send(
                          LinkCalls.waitForLock(round.key(), closed.createRevision(), Until.GONE)))
          .onComplete(this::onPolled, failure -> watch());
    }

    /** Only a read tells an opening from a cluster that was restored to an earlier state. */
    private void onPolled(LockPlace place) {
      if (place.state() == LockPlace.State.GONE || place.revision() < closed.createRevision()) {
        read();
      } else {
        longPoll();
      }
    }

    private void watch() {
      if (goesOn()) {
        watch = DeletionWatch.orPolling(watches, Buffer.buffer(round.key()), closed.revision() + 1);
        watch.deleted().onComplete(this::onWatchEnded, this::fail);
      }
    }

    private void onWatchEnded(boolean isDeleted) {
      if (isDeleted) {
        end(Future.succeededFuture(true));
      } else {
        read();
      }
    }

    private void read() {
      if (goesOn()) {
        clientContext
            .retry(() -> number.read(Deadline.NEVER), () -> !callers.isEmpty())
            .onComplete(this::onRead, this::fail);
      }
    }

    private void onRead(Seen seen) {
      // The latch may have opened and been set again since the previous read.
      if (seen.isMissing() || seen.createRevision() > closed.revision()) {
        end(Future.succeededFuture(true));
      } else {
        closed = seen;
        longPoll();
      }
    }

    void fail(Throwable failure) {
      end(Future.failedFuture(failure));
    }

    private void end(AsyncResult<Boolean> outcome) {
      waits.remove(round, this);
      List<Promise<Boolean>> waiting = List.copyOf(callers);
      callers.clear();
      for (Promise<Boolean> caller : waiting) {
        if (!caller.future().isComplete()) { // An earlier caller's handler may have stopped it.
          caller.handle(outcome);
        }
      }
    }
  }
}
