package io.balsa.client.link;

import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * A link whose requests can get lost. It retries them as {@link Repetition} decides, and limits how
 * many are in flight.
 *
 * <p>Calls are divided into lanes, and each lane has its own {@link Flight}, so that a queue in one
 * lane delays no other. Reads, writes, the calls of each state machine, and the grants and
 * revocations of leases have separate lanes. So do large requests: a small write, such as taking or
 * releasing a lock, does not wait for the client's bulk load.
 */
public abstract class RemoteLink implements Link {
  // An attempt reserves a part of its time for the round trip; see memberMillis.
  private static final long MARGIN_MILLIS_MAX = 250;
  private static final int MARGINS_PER_ATTEMPT = 10;

  private final Supplier<Scheduler> callers;
  protected final long requestTimeoutMillis;
  protected final ClientLimits limits;
  private final Map<Lane, Flight> flights = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();
  private final Map<Long, Call> calls = new ConcurrentHashMap<>();
  private volatile boolean closed;

  private record Call(RepeatedCall<?> repeated, Flight flight, Flight.Place place) {}

  private record Lane(boolean isRead, boolean isOfLease, boolean isLarge, String machine) {}

  /**
   * Creates a link without calls.
   *
   * @param callers returns the current caller's scheduler, on which its call then runs
   */
  protected RemoteLink(
      Supplier<Scheduler> callers, long requestTimeoutMillis, ClientLimits limits) {
    this.callers = callers;
    this.requestTimeoutMillis = requestTimeoutMillis;
    this.limits = limits;
  }

  @Override
  public final long timeoutMillis() {
    return requestTimeoutMillis;
  }

  /**
   * Makes attempts at a request until one succeeds or {@link Repetition} gives up.
   *
   * @param machine the state machine of a command or query, and otherwise null
   * @param bytes the size of the request, or 0 if it is small or unknown
   * @param deadline the caller's deadline; the request timeout applies too
   * @param endpoints the number of members that can be tried
   * @param renewsToken whether the client can log in again if its token is refused
   */
  protected final <T> Future<T> repeat(
      Effect effect,
      String machine,
      long bytes,
      Deadline deadline,
      int endpoints,
      boolean renewsToken,
      RepeatedCall.Gate gate,
      RepeatedCall.Starter<T> starter) {
    Scheduler scheduler = callers.get();
    Lane lane =
        new Lane(effect == Effect.READ, effect == Effect.LEASE, Flight.isLarge(bytes), machine);
    Flight flight = flight(lane);
    long millis = Math.min(requestTimeoutMillis, deadline.remainingMillis());
    long deadlineNanos = scheduler.nanos() + TimeUnit.MILLISECONDS.toNanos(millis);
    long callMillis = millis < requestTimeoutMillis ? deadline.limitMillis() : millis;
    RepeatedCall<T> call =
        new RepeatedCall<>(
            scheduler,
            new Repetition(
                effect, endpoints, renewsToken, deadlineNanos, callMillis, neededMillis(lane)),
            flight,
            gate,
            starter);
    Flight.Place place = new Flight.Place(deadlineNanos, bytes, () -> begin(call), call::expire);
    Long number = numbers.incrementAndGet();
    calls.put(number, new Call(call, flight, place));
    // A silent member may hold every place in flight. The number of leases bounds renewals,
    // and the number of locks bounds waits.
    boolean isCounted = effect != Effect.RENEWAL && effect != Effect.WAIT;
    if (isCounted) {
      enter(call, place);
    } else {
      begin(call);
    }
    // A concurrent close() may have missed this call.
    if (closed) {
      call.close();
    }
    return call.outcome()
        .onComplete(
            done -> {
              calls.remove(number);
              flight.leave(place, call.isAnsweredAtOnce(), scheduler.nanos());
            });
  }

  private Flight flight(Lane lane) {
    Flight known = flights.get(lane);
    return known != null
        ? known
        : flights.computeIfAbsent(
            lane,
            first ->
                new Flight(
                    limits.flyingMax(),
                    limits.waitingMax(),
                    requestTimeoutMillis,
                    neededMillis(lane)));
  }

  /**
   * Returns the time that an attempt needs even if responses are quick. A busy leader refuses a
   * command shortly before the attempt ends. Without the full margin, that refusal comes too late
   * for a distant client, and the outcome is unknown.
   */
  private long neededMillis(Lane lane) {
    boolean isCommand = lane.machine() != null && !lane.isRead();
    return isCommand
        ? Math.min(MARGINS_PER_ATTEMPT * MARGIN_MILLIS_MAX, requestTimeoutMillis / 3)
        : 0;
  }

  private void enter(RepeatedCall<?> call, Flight.Place place) {
    if (call.enter(place) == Flight.Admission.FULL) {
      call.refuse(
          Fault.tooMany(
              "up to "
                  + limits.flyingMax()
                  + " such requests are in flight and "
                  + limits.waitingMax()
                  + " wait, which are the limits of a client"));
    }
  }

  /**
   * Begins a call, unless its turn has come only because closing the link has ended other calls.
   */
  private void begin(RepeatedCall<?> call) {
    if (!closed) {
      call.begin();
    }
  }

  /**
   * Ends the attempts on a connection, except those of writes that cannot be repeated. These give
   * up their places in flight, which later calls need to reach another member.
   */
  final void abandon(Object connection, Fault fault) {
    calls()
        .forEach(
            call ->
                call.repeated.abandon(
                    connection, fault, () -> call.flight.leave(call.place, false, nanos())));
  }

  /** Returns the calls in the order of their start, so that a simulation repeats exactly. */
  private List<Call> calls() {
    return List.copyOf(new TreeMap<>(calls).values());
  }

  final Scheduler caller() {
    return callers.get();
  }

  final long nanos() {
    return caller().nanos();
  }

  @Override
  public Future<Void> close() {
    closed = true;
    calls().forEach(call -> call.repeated.close());
    return Future.succeededFuture();
  }

  protected final boolean isClosed() {
    return closed;
  }

  /**
   * Returns how long a member may wait within an attempt, so that its response arrives before the
   * attempt ends.
   */
  public static long memberMillis(long limitMillis) {
    long marginMillis = Math.min(limitMillis / MARGINS_PER_ATTEMPT, MARGIN_MILLIS_MAX);
    return Math.max(1, limitMillis - Math.max(1, marginMillis));
  }
}
