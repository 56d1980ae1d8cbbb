package io.balsa.clustering;

import static io.balsa.bus.Steps.ifSucceeded;

import io.balsa.Balsa;
import io.balsa.BalsaOptions;
import io.balsa.bus.StopSteps;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.MemberStatus;
import io.balsa.client.spi.InternalClient;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's way to the store.
 *
 * @param member null if the node is only a client
 * @param isManaged whether it has a member with {@code membership=managed}
 */
record Connection(InternalClient client, Balsa member, boolean isManaged) {
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  // Long enough for an election. A lease that is not revoked in time expires.
  private static final long REVOKE_MILLIS_MAX = 3_000;

  static Future<Connection> ofClient(Vertx vertx, BalsaClientOptions options) {
    return Future.succeededFuture(
        new Connection(InternalClient.of(BalsaClient.create(vertx, options)), null, false));
  }

  static Future<Connection> ofMember(Vertx vertx, BalsaOptions options) {
    Object membership = options.toJson().getValue("membership");
    boolean isManaged = "managed".equalsIgnoreCase(String.valueOf(membership));
    return Balsa.start(vertx, options)
        .andThen(ifSucceeded(member -> member.ended().onComplete(Connection::logEnd)))
        .map(member -> new Connection(InternalClient.of(member.client()), member, isManaged));
  }

  private static void logEnd(AsyncResult<Void> how) {
    LOG.error("the node's member has ended, restart the application reason=\"{}\"", whyEnded(how));
  }

  /** Describes the outcome of {@link Balsa#ended}. */
  static String whyEnded(AsyncResult<Void> how) {
    return how.succeeded() ? "removed from its cluster" : how.cause().getMessage();
  }

  /** Completes with null if the node is only a client, or its member does not tell. */
  Future<String> memberId() {
    return member == null
        ? Future.succeededFuture()
        : client.admin().status().map(Connection::idOf).otherwiseEmpty();
  }

  /** Every member that waits or heals reports the ID 0, which must not make them predecessors. */
  private static String idOf(MemberStatus status) {
    return status.id().matches("0+") ? null : status.id();
  }

  /** Lets a managed member hand over its vote while the application stops. Any thread. */
  void announceStop() {
    if (isManaged) {
      member.announceStop();
    }
  }

  /** Waits for the holders of the client's locks, revokes its leases, and stops the member. */
  Future<Void> close() {
    announceStop();
    return drain()
        .compose(drained -> revokeLeases())
        .compose(closed -> member == null ? Future.succeededFuture() : member.stop());
  }

  private Future<?> drain() {
    Future<Void> drained = StopSteps.attempt("drain the cluster manager's client", client::drain);
    // A member that has lost an event loop may never finish the drain, but it ends.
    return member == null ? drained : Future.any(drained, member.ended().otherwiseEmpty());
  }

  private Future<Void> revokeLeases() {
    return StopSteps.attempt(
        "release the cluster manager's locks and leases; they will expire",
        () -> client.close().timeout(REVOKE_MILLIS_MAX, TimeUnit.MILLISECONDS));
  }
}
