package io.balsa.client.link;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * A link whose requests can get lost: it repeats them by one rule, see {@link Repetition}, and
 * bounds how many are in flight.
 */
abstract class RemoteLink implements Link {
  final Vertx vertx;
  final long requestTimeoutMillis;
  final ClientLimits limits;
  private final Flight flight;
  private final Set<RepeatedCall<?>> calls = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  RemoteLink(Vertx vertx, long requestTimeoutMillis, ClientLimits limits) {
    this.vertx = vertx;
    this.requestTimeoutMillis = requestTimeoutMillis;
    this.limits = limits;
    this.flight = new Flight(limits.flyingMax(), limits.waitingMax());
  }

  /**
   * Makes attempts at a request until one succeeds or {@link Repetition} ends it.
   *
   * @param endpoints how many members can be asked
   * @param renewsToken whether another token can be had for one that is refused
   */
  final <T> Future<T> repeat(
      Effect effect, int endpoints, boolean renewsToken, RepeatedCall.Starter<T> starter) {
    Context context = vertx.getOrCreateContext();
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(requestTimeoutMillis);
    RepeatedCall<T> call =
        new RepeatedCall<>(
            vertx, context, new Repetition(effect, endpoints, renewsToken, deadlineNanos), starter);
    calls.add(call);
    // A silent member may hold every place in flight. The number of leases bounds renewals,
    // and the number of locks bounds waits.
    boolean isCounted = effect != Effect.RENEWAL && effect != Effect.WAIT;
    if (!isCounted) {
      begin(call);
    } else if (!flight.enter(() -> begin(call))) {
      calls.remove(call);
      call.refuse(
          Fault.tooMany(
              limits.flyingMax()
                  + " requests are in flight and "
                  + limits.waitingMax()
                  + " wait, which are the limits of a client"));
      return call.outcome();
    }
    if (closed) { // Whether close() saw it or not.
      call.close();
    }
    return call.outcome()
        .onComplete(
            done -> {
              calls.remove(call);
              if (isCounted) {
                flight.leave();
              }
            });
  }

  /** A call whose turn comes because others were ended by closing is ended next, and not sent. */
  private void begin(RepeatedCall<?> call) {
    if (!closed) {
      call.begin();
    }
  }

  @Override
  public Future<Void> close() {
    closed = true;
    calls.forEach(RepeatedCall::close);
    return Future.succeededFuture();
  }

  final boolean isClosed() {
    return closed;
  }

  /**
   * How long a member may wait within an attempt: its last word must arrive before the attempt
   * ends.
   */
  static long memberMillis(long limitMillis) {
    return Math.max(1, limitMillis - Math.max(1, Math.min(limitMillis / 10, 250)));
  }
}
