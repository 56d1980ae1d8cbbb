package io.balsa.client.lease;

import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Retry;
import io.balsa.client.core.Scheduler;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.OnceKey;
import io.balsa.client.link.Sender;
import io.balsa.data.ServiceTime;
import io.balsa.data.Text;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Retries a client's writes without the risk of applying them twice.
 *
 * <p>If a response is lost, the client cannot tell whether its write was applied. A session
 * therefore sends each write with an idempotency key. The cluster remembers its responses to the
 * session's newest writes, and answers a retry with the remembered response. It does so until the
 * session's lease ends.
 *
 * <p>Once an attempt may have been applied, the write is retried until the session ends or the time
 * for retries runs out. That time is at most the lease's TTL for a plain write. A state machine
 * command has until its deadline. A reply that the cluster is busy or has no leader does not end
 * the retries, because it says nothing about the earlier attempts.
 *
 * <p>A write can fail in two ways. An <em>unknown outcome</em> means that it may have been applied.
 * The caller gets one in these cases:
 *
 * <ul>
 *   <li>The time for retries has run out.
 *   <li>A retry is refused because the session has ended, so the cluster has forgotten its
 *       response.
 *   <li>A retry is refused because its state machine is gone or its user lacks permission. The
 *       cluster checks both before it looks for a remembered response.
 *   <li>The cluster reports that it no longer has the write's result.
 * </ul>
 *
 * <p>A <em>refusal</em> means that the write had no effect. The caller gets one in these cases:
 *
 * <ul>
 *   <li>The session ended before the write was sent.
 *   <li>The write was queued in the client so long that it is unlikely to meet its deadline, as
 *       estimated by {@link ServiceTime}.
 *   <li>The first attempt is refused. If the reason is overload, a state machine command is first
 *       retried until its deadline is near.
 *   <li>A retry is refused for any reason not mentioned above. The cluster would have answered with
 *       the remembered success if an earlier attempt had succeeded.
 * </ul>
 */
public final class Session implements Sender {
  /** The number of newest writes of a session whose outcomes the cluster remembers. */
  public static final int WINDOW = 128;

  /** The maximum number of writes that may be queued for sending. */
  public static final int WAITING_MAX = 1_024;

  /** The queue limit for state machine commands, whose callers did not choose to use a session. */
  public static final int COMMANDS_WAITING_MAX = 65_536;

  /** The timeout of a command, which allows for waiting in such a long queue. */
  static final long COMMAND_MILLIS = 60_000;

  private final ClientContext clientContext;
  private final Scheduler scheduler;
  private final Link link;
  private final KeptLease lease;
  private final long ttlMillis;
  private final Set<Write<?>> waiting = new LinkedHashSet<>();
  private final TreeSet<Long> inFlight = new TreeSet<>();
  private final ServiceTime writes = new ServiceTime();
  private long sequence; // The sequence number of the last write that was sent.

  /** Creates a session on a granted lease. Must be called on the client's scheduler. */
  public Session(ClientContext clientContext, Link link, KeptLease lease) {
    this.clientContext = clientContext;
    this.scheduler = clientContext.scheduler();
    this.link = link;
    this.lease = lease;
    this.ttlMillis = TimeUnit.SECONDS.toMillis(lease.ttlSeconds());
    lease.givenUp().onComplete(none -> refuseWaiting());
  }

  /** Ends the session. Must be called on the client's scheduler. */
  public Future<Void> end() {
    return lease.end();
  }

  public boolean isOver() {
    return lease.isOver();
  }

  /** Returns the error with which calls are refused once the session has ended. */
  public BalsaException endedError() {
    return clientContext.isClosed()
        ? clientContext.closedError()
        : ClientErrors.sessionEnded(lease.id());
  }

  private void refuseWaiting() {
    List.copyOf(waiting).forEach(write -> write.refuse(endedError()));
  }

  @Override
  public long timeoutMillis() {
    return Math.max(ttlMillis, link.timeoutMillis());
  }

  @Override
  public <T> Future<T> send(LinkCall<T> call) {
    return queue(call.until(Deadline.in(timeoutMillis(), scheduler)), false);
  }

  /** Sends a state machine command. May be called from any thread. */
  public <T> Future<T> sendCommand(LinkCall<T> command) {
    long millis = Math.max(COMMAND_MILLIS, timeoutMillis());
    return queue(command.until(Deadline.in(millis, scheduler)), true);
  }

  private <T> Future<T> queue(LinkCall<T> call, boolean isCommand) {
    return clientContext.call(
        () -> {
          if (lease.isOver()) {
            return Future.failedFuture(endedError());
          }
          if (waiting.size() >= (isCommand ? COMMANDS_WAITING_MAX : WAITING_MAX)) {
            return Future.failedFuture(
                ClientErrors.tooMany(
                    Text.format(
                        "session: %d writes are queued, %d are in flight",
                        waiting.size(), inFlight.size())));
          }
          Write<T> write = new Write<>(call, isCommand);
          if (waiting.isEmpty() && hasRoom()) {
            write.start();
          } else {
            write.await();
          }
          return write.promise.future();
        });
  }

  /**
   * Returns whether another write may be sent. It must not push a write that is still in flight out
   * of the window, because the cluster would forget that write's outcome.
   */
  private boolean hasRoom() {
    return inFlight.isEmpty() || sequence + 1 - inFlight.first() < WINDOW;
  }

  private void sendWaiting() {
    while (!waiting.isEmpty() && hasRoom()) {
      Write<?> next = waiting.iterator().next();
      if (next.hasTime()) {
        waiting.remove(next);
        next.start();
      } else {
        next.refuse(ClientErrors.queuedTooLong());
      }
    }
  }

  private final class Write<T> {
    private final LinkCall<T> call;
    private final boolean isCommand;
    private final long sinceNanos = scheduler.nanos();
    private final Promise<T> promise = Promise.promise();
    private Scheduler.Pending timer = Scheduler.Pending.NONE; // Runs while the write is queued.
    private OnceKey key;
    private long attemptNanos; // When the last attempt began.
    private BalsaException unknownOutcome; // The last unknown outcome; null if there was none.

    Write(LinkCall<T> call, boolean isCommand) {
      this.call = call;
      this.isCommand = isCommand;
    }

    /**
     * Returns whether enough time is left to send this write. A command needs more, because it may
     * have to queue at the leader, however quick the previous commands were.
     */
    boolean hasTime() {
      long leftNanos = call.deadline().remainingNanos();
      long waitedNanos = scheduler.nanos() - sinceNanos;
      return writes.allows(leftNanos, waitedNanos)
          && (!isCommand || waitedNanos <= leftNanos || hasTimeForWholeAttempt());
    }

    /** An attempt with little time could turn a refusal into an unknown outcome. */
    private boolean hasTimeForWholeAttempt() {
      return call.deadline().remainingMillis() > link.timeoutMillis();
    }

    void await() {
      waiting.add(this);
      timer =
          scheduler.after(
              call.deadline().remainingMillis(), () -> refuse(ClientErrors.queuedTooLong()));
    }

    void refuse(BalsaException why) {
      timer.cancel();
      waiting.remove(this);
      promise.fail(why);
    }

    void start() {
      timer.cancel();
      key = new OnceKey(lease.id(), ++sequence);
      inFlight.add(sequence);
      Deadline last =
          isCommand ? call.deadline() : call.deadline().min(Deadline.in(ttlMillis, scheduler));
      Retry.until(scheduler, last, this::isWorthRepeating, this::attempt)
          .onComplete(
              answer -> {
                if (answer.succeeded()) {
                  writes.add(scheduler.nanos() - attemptNanos);
                }
                inFlight.remove(key.sequence());
                sendWaiting();
                promise.complete(
                    answer.result(), answer.failed() ? failureForCaller(answer.cause()) : null);
              });
    }

    private boolean isWorthRepeating(Throwable failure) {
      boolean awaitsRoom =
          isCommand
              && (ClientErrors.isOverload(failure) || ClientErrors.is(failure, ErrorKinds.TIMEOUT))
              && hasTimeForWholeAttempt();
      return !lease.isOver() && (unknownOutcome != null || awaitsRoom);
    }

    private Future<T> attempt() {
      if (unknownOutcome != null && lease.isOver()) {
        return Future.failedFuture(unknownOutcome);
      }
      attemptNanos = scheduler.nanos();
      return Future.succeededFuture()
          .compose(none -> link.send(call.once(key)))
          .recover(this::classifyFailure);
    }

    private Future<T> classifyFailure(Throwable failure) {
      if (failure instanceof OutcomeUnknownException unknown) {
        unknownOutcome = unknown;
      }
      if (!ClientErrors.isLeaseNotFound(failure)) {
        return Future.failedFuture(failure);
      }
      // The missing lease is either the session's or the written key's. Check the session's lease.
      return lease
          .confirm(call.deadline())
          .transform(
              session -> {
                if (session.succeeded()) {
                  return Future.failedFuture(failure);
                }
                if (unknownOutcome != null) {
                  return Future.failedFuture(unknownOutcome);
                }
                return Future.failedFuture(
                    ClientErrors.isLeaseNotFound(session.cause()) ? endedError() : failure);
              });
    }

    /** Converts the failure of the last attempt into the outcome of the whole write. */
    private Throwable failureForCaller(Throwable last) {
      if (unknownOutcome == null) {
        return last;
      }
      if (ClientErrors.isTemporary(last)) {
        String limit = isCommand ? "the command's deadline" : "its time to live";
        return unknown(lease.isOver() ? "the session ended first" : "no response within " + limit);
      }
      return ClientErrors.precedesSession(last) || ClientErrors.is(last, ErrorKinds.CLIENT_CLOSED)
          ? unknown("then refused: " + last.getMessage())
          : last;
    }

    private BalsaException unknown(String why) {
      return ClientErrors.copy(
          unknownOutcome, unknownOutcome.getMessage() + "; session " + lease.id() + ": " + why);
    }
  }
}
