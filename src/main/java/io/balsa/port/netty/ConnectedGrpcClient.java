package io.balsa.port.netty;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import io.vertx.grpc.client.impl.GrpcClientImpl;

/** No factory of Vert.x takes both a connection and a limit for responses. */
public final class ConnectedGrpcClient extends GrpcClientImpl {
  private ConnectedGrpcClient(Vertx vertx, HttpClientConnection connection, long messageBytesMax) {
    super(vertx, new GrpcClientOptions().setMaxMessageSize(messageBytesMax), connection, false);
  }

  /** A gRPC client on an open connection. */
  public static GrpcClient of(Vertx vertx, HttpClientConnection connection, long messageBytesMax) {
    return new ConnectedGrpcClient(vertx, connection, messageBytesMax);
  }
}
