package io.balsa.clustering;

import static io.balsa.bus.Steps.ifSucceeded;

import io.netty.channel.ConnectTimeoutException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.spi.cluster.NodeInfo;
import java.net.ConnectException;

/**
 * Tests whether a Vert.x node is listening on its event bus port, by opening a TCP connection and
 * closing it without sending data.
 *
 * <p>Use this class only on the cluster manager's event loop, {@link PrivateLoop}.
 */
final class BusProbe {
  private static final int CONNECT_MILLIS_MAX = 2_000;

  enum PortState {
    ACCEPTS,
    /** The node's host refused the connection, so no process listens on the port. */
    REFUSES,
    NONE
  }

  private final NetClient client;

  BusProbe(Vertx vertx) {
    client = vertx.createNetClient(new NetClientOptions().setConnectTimeout(CONNECT_MILLIS_MAX));
  }

  /** Tries to connect to the node. The returned future never fails. */
  Future<PortState> probe(NodeInfo node) {
    return Future.succeededFuture()
        .compose(none -> client.connect(node.port(), node.host()))
        .andThen(ifSucceeded(socket -> socket.close()))
        .map(PortState.ACCEPTS)
        .otherwise(
            failure ->
                failure instanceof ConnectException && !(failure instanceof ConnectTimeoutException)
                    ? PortState.REFUSES
                    : PortState.NONE);
  }
}
