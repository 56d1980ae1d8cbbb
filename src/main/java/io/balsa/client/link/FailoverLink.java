package io.balsa.client.link;

import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import io.balsa.data.Endpoint;
import io.balsa.protocol.RequestKind;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A link with connections to several endpoints. It decides which endpoint is asked, when that is
 * left, and when a connection is replaced. It refuses calls while the endpoints belong to different
 * clusters. A subclass only transports: it starts attempts, runs a {@link ConnectionCheck} on each
 * connection, and reports what members say about their leadership and their cluster.
 *
 * @param <C> the transport's type of connection
 */
public abstract class FailoverLink<C> extends RemoteLink {
  private static final long REPLACEMENT_NANOS_MIN = TimeUnit.SECONDS.toNanos(1); // Between two.
  private static final int CHECK_WAIT_DIVISOR =
      4; // Most of a call's time is left for its attempts.

  protected final Endpoints endpoints;
  private final boolean renewsToken;
  private final LeaderPreference leader;
  private final ClusterGate clusters;
  private final AtomicLong replacedNanos;

  /** Starts an attempt at an endpoint. */
  protected interface AttemptStarter<T, C> {
    ConnectedAttempt<T, C> start(Endpoint endpoint, long limitMillis);
  }

  /**
   * Begins with the first endpoint.
   *
   * @param callers gives the scheduler of the present caller, on which its call then runs
   * @param renewsToken whether another token can be had for one that is refused
   */
  @SuppressWarnings("this-escape") // The gate asks nothing before the first call.
  protected FailoverLink(
      Supplier<Scheduler> callers,
      long requestTimeoutMillis,
      ClientLimits limits,
      Endpoints endpoints,
      boolean renewsToken) {
    super(callers, requestTimeoutMillis, limits);
    this.endpoints = endpoints;
    this.renewsToken = renewsToken;
    long now = callers.get().nanos();
    this.leader = new LeaderPreference(now);
    this.clusters = new ClusterGate(endpoints, this::addressesOf, this::fetchClusterId);
    this.replacedNanos = new AtomicLong(now);
  }

  /**
   * Gives later attempts a new connection, which may lead to another member. This one is closed
   * when its attempts have ended.
   */
  protected abstract void retire(C connection);

  /** Asks the member at an endpoint whether it is the leader, and runs the action if it is. */
  protected abstract void probeLeader(Endpoint endpoint, Runnable ifLeader);

  /**
   * Asks the member at an endpoint for its cluster ID by a linearizable read, so that the answer
   * proves a quorum and is not from before a restore. Completes or fails within a few seconds.
   */
  protected abstract Future<String> fetchClusterId(Endpoint endpoint);

  /** Resolves a seed to the endpoints whose cluster IDs are compared. It must have a deadline. */
  protected Future<List<Endpoint>> addressesOf(Endpoint seed) {
    return Future.succeededFuture(List.of(seed));
  }

  /** Reports the cluster ID that a client with seeds has seen on one of its connections. */
  protected final void recordClusterId(String id) {
    clusters.recordClusterId(id);
  }

  // ---- Calls

  /** Makes attempts at a call. */
  protected final <T> Future<T> repeat(LinkCall<?> call, AttemptStarter<T, C> starter) {
    Supplier<Endpoint> choice = prefersLeader(call.kind()) ? this::preferred : endpoints::current;
    // A late renewal loses its lease, and one that reaches another cluster renews nothing.
    BooleanSupplier mayWait = () -> call.effect() != Effect.RENEWAL && call.needsQuorum();
    return repeat(call.effect(), call.machine(), call.deadline(), choice, mayWait, starter);
  }

  /** Makes attempts at a request that gains nothing from the leader. */
  protected final <T> Future<T> repeat(
      Effect effect, boolean needsQuorum, AttemptStarter<T, C> starter) {
    return repeat(effect, null, Deadline.NEVER, endpoints::current, () -> needsQuorum, starter);
  }

  private <T> Future<T> repeat(
      Effect effect,
      String machine,
      Deadline deadline,
      Supplier<Endpoint> choice,
      BooleanSupplier mayWait,
      AttemptStarter<T, C> starter) {
    return repeat(
        effect,
        machine,
        deadline,
        endpoints.count(),
        renewsToken,
        (scheduler, restMillis) ->
            clusters.pass(scheduler, choice, mayWait, restMillis / CHECK_WAIT_DIVISOR),
        limitMillis -> {
          Endpoint endpoint = choice.get();
          ConnectedAttempt<T, C> attempt = starter.start(endpoint, limitMillis);
          attempt
              .outcome()
              .onFailure( // Before the call decides what follows.
                  cause ->
                      failed(endpoint, attempt.connection(), ((FaultException) cause).fault()));
          if (effect == Effect.RENEWAL) {
            // It was only slow, as during an election: a failover may have led to a silent one.
            attempt.outcome().onSuccess(renewed -> endpoints.use(endpoint));
          }
          return attempt;
        });
  }

  /** Makes attempts at opening a watch. */
  protected final Future<OpenWatch> repeatWatch(AttemptStarter<OpenWatch, C> starter) {
    return repeat(Effect.READ, null, Deadline.NEVER, this::preferred, () -> true, starter);
  }

  /**
   * Completes when a request that is not repeated may be sent to an endpoint. Is refused if the
   * endpoints belong to different clusters. Must be called on the caller's scheduler.
   */
  protected final Future<Void> checkCluster(Endpoint endpoint, boolean needsQuorum) {
    return clusters
        .pass(
            caller(), () -> endpoint, () -> needsQuorum, requestTimeoutMillis / CHECK_WAIT_DIVISOR)
        .recover(cause -> Future.failedFuture(((FaultException) cause).fault().asRefused()));
  }

  /** Whether calls of this kind go to the leader while that is preferred. */
  protected static boolean prefersLeader(RequestKind kind) {
    return kind.writesKeys()
        || kind == RequestKind.GET
        || kind == RequestKind.RANGE
        || kind == RequestKind.QUERY
        || kind == RequestKind.LOCK_WAIT;
  }

  // ---- The leader

  /**
   * Reads, waits and watches go where the writes go: a follower may not have applied the last one
   * yet.
   */
  private Endpoint preferred() {
    return leader.choose(endpoints.current(), nanos());
  }

  /** A member has answered a write, and has said whether it is the leader. */
  protected final void answeredWrite(Endpoint endpoint, boolean isLeader) {
    if (leader.answered(endpoint, isLeader, nanos())) {
      for (Endpoint other : endpoints.all()) {
        if (!other.equals(endpoint)) {
          probeLeader(other, () -> foundLeader(other));
        }
      }
    }
  }

  private void foundLeader(Endpoint endpoint) {
    clusters.requestCheck(); // It may lead another cluster.
    leader.found(endpoint, nanos());
  }

  // ---- Failover

  @Override
  public final Runnable failover() {
    Endpoint asked = endpoints.current();
    return () -> leave(asked);
  }

  /** Sends later attempts to another endpoint, unless they go there already. */
  protected final void leave(Endpoint endpoint) {
    disconnected(endpoint);
    leader.left(endpoint, nanos());
    endpoints.leave(endpoint);
  }

  /** A connection to an endpoint has ended. The next one may lead to another cluster. */
  protected final void disconnected(Endpoint endpoint) {
    // Not for the others: checks open connections to them, whose end would cause the next check.
    if (endpoint.equals(endpoints.current())) {
      clusters.requestCheck();
    }
  }

  private void failed(Endpoint endpoint, C connection, Fault fault) {
    if (fault.leavesEndpoint()) {
      leave(endpoint);
    }
    if (fault.isOfMember()
        && endpoints.standsForSeveral(endpoint)
        && connection != null
        && mayReplace()) {
      retire(connection);
    }
  }

  private boolean mayReplace() {
    long last = replacedNanos.get();
    long now = nanos();
    return now - last >= REPLACEMENT_NANOS_MIN && replacedNanos.compareAndSet(last, now);
  }

  /**
   * A {@link ConnectionCheck} has found a connection silent. Later attempts go elsewhere, and so do
   * the calls on it that may be repeated. Other writes wait until their deadline: the member may
   * only have paused, and giving up would make their outcome unknown.
   */
  protected final void handleSilence(Endpoint endpoint, C connection) {
    leave(endpoint);
    retire(connection);
    abandon(connection, Fault.silent(endpoint));
  }
}
