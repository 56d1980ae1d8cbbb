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
 * Implements failover for client transports that connect to several endpoints.
 *
 * <p>This base class chooses the endpoint for each attempt, and decides when to switch endpoints or
 * replace a connection. It refuses calls while the endpoints belong to different clusters.
 *
 * <p>A subclass only does the I/O. It starts attempts, runs a {@link ConnectionCheck} on each
 * connection, and passes on the leadership and cluster ID that members report.
 *
 * @param <C> the transport's type of connection
 */
public abstract class FailoverLink<C> extends RemoteLink {
  // The shortest interval between two connection replacements.
  private static final long REPLACEMENT_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
  private static final int CHECK_WAIT_DIVISOR =
      // A call waits for the cluster check for at most a quarter of its time, leaving the rest for
      // attempts.
      4;

  protected final Endpoints endpoints;
  protected final LargePages largePages; // Only for a transport that reads binary pages.
  private final boolean renewsToken;
  private final LeaderPreference leader;
  private final ClusterGate clusters;
  private final AtomicLong replacedNanos;
  private final PageSize pageSize;

  /** Starts an attempt at an endpoint. */
  protected interface AttemptStarter<T, C> {
    ConnectedAttempt<T, C> start(Endpoint endpoint, long limitMillis);
  }

  /**
   * Creates a link that starts with the first endpoint.
   *
   * @param callers supplies the current caller's scheduler, on which the call then runs
   * @param renewsToken whether the link can get a new token when its token is refused
   */
  @SuppressWarnings("this-escape") // The gate sends no probe before the first call.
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
    this.pageSize = new PageSize(requestTimeoutMillis, Runtime.getRuntime().maxMemory());
    this.largePages = new LargePages(pageSize);
  }

  /**
   * Makes later attempts use a new connection, which may reach another member. The old connection
   * is closed when its attempts have ended.
   */
  protected abstract void retire(C connection);

  /** Asks the member at an endpoint whether it is the leader, and runs the action if it is. */
  protected abstract void probeLeader(Endpoint endpoint, Runnable ifLeader);

  /**
   * Fetches an endpoint's cluster ID with a linearizable read, which proves that the member has a
   * quorum and that the ID does not predate a restore. The future must complete or fail within a
   * few seconds.
   */
  protected abstract Future<String> fetchClusterId(Endpoint endpoint);

  /** Resolves a seed to the endpoints whose cluster IDs are compared. The lookup must time out. */
  protected Future<List<Endpoint>> addressesOf(Endpoint seed) {
    return Future.succeededFuture(List.of(seed));
  }

  /** Reports the cluster ID that a client with seeds has seen on one of its connections. */
  protected final void recordClusterId(String id) {
    clusters.recordClusterId(id);
  }

  // ---- Calls

  /**
   * Sends a call with retries and failover.
   *
   * @param bytes the size of the request; 0 if it is small
   */
  protected final <T> Future<T> repeat(LinkCall<?> call, long bytes, AttemptStarter<T, C> starter) {
    Supplier<Endpoint> choice = prefersLeader(call.kind()) ? this::preferred : endpoints::current;
    // Renewals do not wait for the cluster check. A late renewal loses its lease, while a renewal
    // sent to the wrong cluster has no effect.
    BooleanSupplier mayWait = () -> call.effect() != Effect.RENEWAL && call.needsQuorum();
    AttemptStarter<T, C> used = call.kind() == RequestKind.RANGE ? measuring(starter) : starter;
    return repeat(call.effect(), call.machine(), bytes, call.deadline(), choice, mayWait, used);
  }

  /** Adapts the page size to each attempt's transfer, before the call's outcome is known. */
  private <T> AttemptStarter<T, C> measuring(AttemptStarter<T, C> starter) {
    long requestedBytes = pageSize.bytes();
    return (endpoint, limitMillis) -> {
      ConnectedAttempt<T, C> attempt = starter.start(endpoint, limitMillis);
      attempt.outcome().onComplete(done -> pageSize.measured(requestedBytes, attempt.transfer()));
      return attempt;
    };
  }

  @Override
  public final long pageBytes() {
    return Math.min(pageSize.bytes(), PageSize.BYTES_MAX);
  }

  /** Sends a request with retries and failover, without preferring the leader. */
  protected final <T> Future<T> repeat(
      Effect effect, boolean needsQuorum, AttemptStarter<T, C> starter) {
    return repeat(
        effect,
        null,
        /* bytes= */ 0,
        Deadline.NEVER,
        endpoints::current,
        () -> needsQuorum,
        starter);
  }

  private <T> Future<T> repeat(
      Effect effect,
      String machine,
      long bytes,
      Deadline deadline,
      Supplier<Endpoint> choice,
      BooleanSupplier mayWait,
      AttemptStarter<T, C> starter) {
    return repeat(
        effect,
        machine,
        bytes,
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
              .onFailure( // This runs before the call decides whether to retry.
                  cause ->
                      failed(endpoint, attempt.connection(), ((FaultException) cause).fault()));
          if (effect == Effect.RENEWAL) {
            // Return to this endpoint. It was only slow, for example during an election, and a
            // failover may meanwhile have chosen an unresponsive endpoint.
            attempt.outcome().onSuccess(renewed -> endpoints.use(endpoint));
          }
          return attempt;
        });
  }

  /** Opens a watch with retries and failover. */
  protected final Future<OpenWatch> repeatWatch(
      WatchSink sink, AttemptStarter<OpenWatch, C> starter) {
    WatchAttempts attempts = new WatchAttempts(caller(), endpoints.count(), sink);
    return repeat(
        Effect.READ,
        null,
        /* bytes= */ 0,
        Deadline.NEVER,
        this::preferred,
        () -> true,
        (endpoint, limitMillis) -> {
          ConnectedAttempt<OpenWatch, C> attempt = starter.start(endpoint, limitMillis);
          attempt.outcome().onFailure(cause -> leaveIfFull(endpoint, (FaultException) cause));
          return attempts.started(attempt);
        });
  }

  /**
   * Fails over after a refused watch, because another member may have room. The connection stays,
   * or the client's open watches would lose their places too.
   */
  private void leaveIfFull(Endpoint endpoint, FaultException failure) {
    if (failure.fault().isOverload()) {
      leave(endpoint);
    }
  }

  /**
   * Runs the cluster check for a request that is sent without retries. The future completes when
   * the request may be sent, and fails if the endpoints belong to different clusters. Call this on
   * the caller's scheduler.
   */
  protected final Future<Void> checkCluster(Endpoint endpoint, boolean needsQuorum) {
    return clusters
        .pass(
            caller(), () -> endpoint, () -> needsQuorum, requestTimeoutMillis / CHECK_WAIT_DIVISOR)
        .recover(cause -> Future.failedFuture(((FaultException) cause).fault().asRefused()));
  }

  /** Whether calls of this kind go directly to the leader while the link prefers the leader. */
  protected static boolean prefersLeader(RequestKind kind) {
    return kind.writesKeys()
        || kind == RequestKind.GET
        || kind == RequestKind.RANGE
        || kind == RequestKind.QUERY
        || kind == RequestKind.LOCK_WAIT
        || kind == RequestKind.LOCK_OLDEST;
  }

  // ---- The leader

  /**
   * Returns the endpoint for writes. Reads, lock waits and watches use it too, because a follower
   * may not have applied the latest write yet.
   */
  private Endpoint preferred() {
    return leader.choose(endpoints.current(), nanos());
  }

  /**
   * Records whether the member that answered a write is the leader, and starts a search for the
   * leader if one is due.
   */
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
    clusters.requestCheck(); // That member may be the leader of another cluster.
    leader.found(endpoint, nanos());
  }

  // ---- Failover

  @Override
  public final Runnable failover() {
    Endpoint asked = endpoints.current();
    return () -> leave(asked);
  }

  /** Fails over to another endpoint, unless that has already happened. */
  protected final void leave(Endpoint endpoint) {
    disconnected(endpoint);
    leader.left(endpoint, nanos());
    endpoints.leave(endpoint);
  }

  /** Records that a connection has ended. The next connection may reach another cluster. */
  protected final void disconnected(Endpoint endpoint) {
    // Ignore the other endpoints. Checks open connections to them, and the end of such a connection
    // would trigger yet another check.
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
   * Fails over after a {@link ConnectionCheck} has found a connection unresponsive. Calls in flight
   * that are safe to retry move to another connection. Other writes wait until their deadline: the
   * member may only have paused, and giving up would make their outcome unknown.
   */
  protected final void handleSilence(Endpoint endpoint, C connection) {
    leave(endpoint);
    retire(connection);
    abandon(connection, Fault.silent(endpoint));
  }
}
