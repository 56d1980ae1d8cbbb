package io.balsa;

import io.balsa.client.BalsaClient;
import io.balsa.data.Libraries;
import io.balsa.member.LogProviderCheck;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;

/**
 * A member of a Balsa cluster, embedded in the application's Vert.x instance. An application can
 * run several members. Each has its own data directory and ports, and shares the application's
 * event loops. This interface is thread-safe.
 *
 * <p>A member runs on Vert.x 5.1 and 5.2. Later versions may not work, because Balsa uses internal
 * Vert.x classes.
 */
@VertxGen
public interface Balsa {
  /**
   * Starts a member, which recovers from its data directory, or else bootstraps or joins its
   * cluster.
   *
   * <p>Closing Vert.x stops the member. The member first cancels the jobs and leader tasks of its
   * embedded client and of that Vert.x's event-bus clients, and their {@code withLock} calls that
   * belong to no verticle. It waits up to 30 s for that work. It then undeploys the application's
   * verticles, and serves them for up to 30 s more, so that they can finish their open requests and
   * write in their {@code stop} methods. A request that waits in {@code withLock} fails if it does
   * not get its lock within 5 s. The member logs any step that fails, and goes on with the next.
   *
   * <p>The future completes when the member serves clients. The cluster may not have a leader yet;
   * requests wait for one. With Hazelcast discovery, a founder without data first waits for all
   * other founders. With {@code membership=managed}, the future also completes after a few seconds
   * of waiting to found, join or heal: calls then wait until their deadline, and fail with the
   * reason.
   *
   * <p>The future fails if Vert.x is older than 5.1, an option is invalid, or the data directory or
   * a port cannot be used. The exception's message gives the reason, and all resources have been
   * released.
   */
  static Future<Balsa> start(Vertx vertx, BalsaOptions options) {
    try {
      Libraries.checkForMember(); // Here, because StartedMember does not link with Vert.x 4.
    } catch (IllegalStateException unfit) {
      return Future.failedFuture(unfit);
    }
    LogProviderCheck.warnIfMissing();
    return StartedMember.start(vertx, options);
  }

  /** Returns the in-process client of this member, which is closed when the member stops. */
  BalsaClient client();

  /** Returns the bound client ports, in the order of the client URLs in the options. */
  List<Integer> clientPorts();

  /**
   * Returns a future that completes when the member stops on its own. It succeeds if the member was
   * removed from its cluster, and fails with the cause after a fatal error such as a disk failure.
   * That includes an {@link Error} that has cost it a task or an event loop, unless a managed
   * member can restart from its disk. {@link #stop} does not complete it.
   *
   * <p>By then the member has stopped and left Hazelcast, and its client's requests, streams, locks
   * and leases have failed with the kind {@code client-closed} and the cause. The application keeps
   * running, so it should exit or switch to another client.
   */
  Future<Void> ended();

  /**
   * Returns whether the member has stopped on its own, as {@link #ended} describes. It does no I/O,
   * so it suits a liveness probe. {@link #stop} does not make it true.
   */
  default boolean isEnded() {
    return ended().isComplete();
  }

  /**
   * Tells a managed cluster that this member will stop soon, so that it hands over leadership and
   * its vote. Call it when the application begins to shut down. The member serves calls until
   * {@link #stop}. An announcement cannot be withdrawn, and repeating it has no effect. From then
   * on, all waits of the member's client for cancelled work share 30 s.
   *
   * <p>The future succeeds when the other members no longer need this one, or after 10 s. Without
   * {@code membership=managed}, it succeeds at once.
   */
  default Future<Void> announceStop() {
    return Future.succeededFuture();
  }

  /**
   * Stops the member gracefully: closes its client, lets requests in flight finish, transfers
   * leadership, syncs its data, and releases the data directory and the ports. The member still
   * belongs to the cluster, and catches up when it restarts. A managed member first waits for
   * {@link #announceStop}, and meanwhile for the work that {@code BalsaClient.close} cancels. If
   * the function of such work calls this method, the future succeeds at once, and the member stops
   * when the work has ended.
   *
   * <p>Inside a state machine's command or query, the future fails with an {@link
   * IllegalStateException} and the member keeps running.
   */
  Future<Void> stop();
}
