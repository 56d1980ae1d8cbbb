package io.balsa;

import io.balsa.client.BalsaClient;
import io.balsa.data.Libraries;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;

/**
 * A member of a Balsa cluster in the Vert.x of an application, which can have several members. Each
 * has its own data directory and ports, and shares the event loops of the application. Any thread.
 */
@VertxGen
public interface Balsa {
  /**
   * Starts a member: recovers it from its data directory, or lets it found or join its cluster. It
   * stops with the Vert.x at the latest.
   *
   * @return completes when the member serves clients. The cluster may not have a leader yet:
   *     requests wait for one. With Hazelcast, a founder without data first waits for all other
   *     founders. Fails with a message for people; then everything is closed. Fails at once if
   *     Vert.x is older than 5.1
   */
  static Future<Balsa> start(Vertx vertx, BalsaOptions options) {
    try {
      Libraries.checkForMember(); // Here, because StartedMember does not link with Vert.x 4.
    } catch (IllegalStateException unfit) {
      return Future.failedFuture(unfit);
    }
    return StartedMember.start(vertx, options);
  }

  /** A client of the cluster that uses this member; closed with it. */
  BalsaClient client();

  /** The ports on which clients are served over HTTP, in the order of the options. */
  List<Integer> clientPorts();

  /**
   * How the member ends by itself: succeeds when it was removed from its cluster, fails with the
   * reason when it cannot go on. In both cases it has stopped and left Hazelcast then. Requests,
   * streams, locks and leases of its client have failed with the kind {@code client-closed} and
   * that reason. {@link #stop} alone does not complete it.
   */
  Future<Void> ended();

  /**
   * Closes the client, lets requests under way finish, hands leadership over, makes everything
   * durable and releases the data directory.
   */
  Future<Void> stop();
}
