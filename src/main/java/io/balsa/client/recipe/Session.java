package io.balsa.client.recipe;

import io.balsa.client.BalsaException;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.link.OnceKey;
import io.balsa.data.Text;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Sends each write of a client with an idempotency key, so that it can be repeated until its
 * outcome is known. The session is a lease; the cluster remembers the outcomes of the newest writes
 * of the session as long as the lease lives.
 *
 * <p>The outcome that the caller gets:
 *
 * <ul>
 *   <li>The session ended before the write was sent: refused.
 *   <li>The first attempt is refused: refused.
 *   <li>The outcome of an attempt is unknown: the write is repeated while the session lives, for at
 *       most its time to live; after that, the outcome is unknown.
 *   <li>A repetition is refused because the cluster is busy or has no leader: this says nothing
 *       about the earlier attempts, so the write is repeated as above.
 *   <li>A repetition is refused because the session has ended: the cluster has forgotten the
 *       outcome; unknown.
 *   <li>A repetition is refused because its machine is gone or its user is denied: the cluster has
 *       not looked for an earlier outcome; unknown.
 *   <li>A repetition is refused for another reason: this is the outcome that the cluster
 *       remembered.
 * </ul>
 */
final class Session implements WriteSender {
  /** The number of newest writes of a session whose outcomes the cluster remembers. */
  static final int WINDOW = 128;

  /** The most writes that wait to be sent. */
  static final int WAITING_MAX = 1_024;

  /** The same for the commands of machines, whose callers have not asked for a session. */
  static final int COMMANDS_WAITING_MAX = 65_536;

  // Else a long queue would go on for hours while each command is refused after a timeout.
  private static final long COMMAND_WAIT_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  private final ClientContext clientContext;
  private final KeptLease lease;
  private final long ttlNanos;
  private final Deque<Write<?>> waiting = new ArrayDeque<>();
  private final TreeSet<Long> underWay = new TreeSet<>();
  private long sequence; // Of the last write that was sent.

  Session(ClientContext clientContext, KeptLease lease) {
    this.clientContext = clientContext;
    this.lease = lease;
    this.ttlNanos = TimeUnit.SECONDS.toNanos(lease.ttlSeconds());
    lease.ended().onComplete(none -> refuseWaiting());
  }

  /** Ends the session. On the client context. */
  Future<Void> end() {
    Future<Void> ended = lease.end();
    refuseWaiting();
    return ended;
  }

  boolean isOver() {
    return lease.isOver();
  }

  private BalsaException over() {
    return clientContext.isClosed()
        ? clientContext.closedError()
        : ClientErrors.sessionEnded(lease.id());
  }

  private void refuseWaiting() {
    while (!waiting.isEmpty()) {
      waiting.poll().promise.fail(over());
    }
  }

  @Override
  public <T> Future<T> send(Function<OnceKey, Future<T>> request) {
    return send(request, WAITING_MAX, Long.MAX_VALUE);
  }

  /** Sends the command of a machine. Any thread. */
  <T> Future<T> sendCommand(Function<OnceKey, Future<T>> command) {
    return send(command, COMMANDS_WAITING_MAX, COMMAND_WAIT_NANOS_MAX);
  }

  /**
   * Queues a write.
   *
   * @param waitingMax it is refused if so many wait
   * @param waitNanosMax it is refused if its turn comes later
   */
  <T> Future<T> send(Function<OnceKey, Future<T>> request, int waitingMax, long waitNanosMax) {
    return clientContext.call(
        () -> {
          if (lease.isOver()) {
            return Future.failedFuture(over());
          }
          if (waiting.size() >= waitingMax) {
            return Future.failedFuture(
                ClientErrors.tooMany(
                    Text.format(
                        "session: %d writes are queued, %d are in flight",
                        waiting.size(), underWay.size())));
          }
          Write<T> write = new Write<>(request, waitNanosMax);
          waiting.add(write);
          sendWaiting();
          return write.promise.future();
        });
  }

  private void sendWaiting() {
    // The cluster forgets writes outside of the window, so they must be answered first.
    while (!waiting.isEmpty() && (underWay.isEmpty() || sequence + 1 - underWay.first() < WINDOW)) {
      Write<?> next = waiting.poll();
      if (System.nanoTime() - next.queuedNanos > next.waitNanosMax) {
        next.promise.fail(ClientErrors.queuedTooLong());
      } else {
        next.start(++sequence);
      }
    }
  }

  private final class Write<T> {
    private final Function<OnceKey, Future<T>> request;
    private final Promise<T> promise = Promise.promise();
    private final Backoff backoff = Backoff.ofFailures();
    private final long queuedNanos = System.nanoTime();
    private final long waitNanosMax;
    private OnceKey key;
    private long startedNanos;
    private BalsaException doubt; // The last unknown outcome; null if there was none.

    Write(Function<OnceKey, Future<T>> request, long waitNanosMax) {
      this.request = request;
      this.waitNanosMax = waitNanosMax;
    }

    void start(long number) {
      key = new OnceKey(lease.id(), number);
      startedNanos = System.nanoTime();
      underWay.add(number);
      attempt();
    }

    private void attempt() {
      Future.<Void>succeededFuture()
          .compose(none -> request.apply(key))
          .onSuccess(
              result -> {
                leave();
                promise.complete(result);
              })
          .onFailure(this::failed);
    }

    private void failed(Throwable failure) {
      if (failure instanceof OutcomeUnknownException unknown) {
        doubt = unknown;
        repeat();
      } else if (ClientErrors.isLeaseNotFound(failure)) {
        // Either the lease of the session or that of the key is missing: check the former.
        lease
            .confirm()
            .onSuccess(none -> fail(failure))
            .onFailure(reason -> refusedWithoutLease(failure, reason));
      } else if (doubt != null && ClientErrors.isTemporary(failure)) {
        repeat();
      } else if (doubt != null && ClientErrors.precedesSession(failure)) {
        fail(unknown("then refused: " + failure.getMessage()));
      } else {
        fail(failure);
      }
    }

    private void refusedWithoutLease(Throwable refusal, Throwable reason) {
      if (doubt != null) {
        repeat();
      } else {
        fail(ClientErrors.isLeaseNotFound(reason) ? over() : refusal);
      }
    }

    private void repeat() {
      if (!isWorthRepeating()) {
        fail(unknown());
        return;
      }
      clientContext
          .pause(backoff)
          .onSuccess(
              none -> {
                if (isWorthRepeating()) {
                  attempt();
                } else {
                  fail(unknown());
                }
              });
    }

    private boolean isWorthRepeating() {
      return !lease.isOver() && System.nanoTime() - startedNanos < ttlNanos;
    }

    private OutcomeUnknownException unknown() {
      return unknown(
          lease.isOver() ? "the session ended first" : "no response within its time to live");
    }

    private OutcomeUnknownException unknown(String why) {
      return new OutcomeUnknownException(
          doubt.status(),
          doubt.kind(),
          doubt.getMessage() + "; session " + lease.id() + ": " + why);
    }

    private void fail(Throwable failure) {
      leave();
      promise.fail(failure);
    }

    private void leave() {
      underWay.remove(key.sequence());
      sendWaiting();
    }
  }
}
