package io.balsa.clustering;

import static io.balsa.bus.Steps.ifSucceeded;

import io.netty.channel.ConnectTimeoutException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.spi.cluster.NodeInfo;
import java.net.ConnectException;

/** Connects to the event bus port of a node, and sends nothing. Confined to the loop. */
final class BusProbe {
  private static final int CONNECT_MILLIS_MAX = 2_000;

  enum PortState {
    ACCEPTS,
    /** Its host says that nobody listens there. */
    REFUSES,
    NONE
  }

  private final NetClient client;

  BusProbe(Vertx vertx) {
    client = vertx.createNetClient(new NetClientOptions().setConnectTimeout(CONNECT_MILLIS_MAX));
  }

  /** Never fails. */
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
