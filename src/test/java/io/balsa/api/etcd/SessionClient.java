package io.balsa.api.etcd;

import static io.balsa.api.etcd.EtcdEndpoint.bytes;

import io.balsa.api.etcd.proto.etcdserverpb.PutRequest;
import io.vertx.core.Future;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.common.ServiceMethod;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A client that should have all its calls on one connection, as etcd's Go client. */
final class SessionClient {
  final Set<HttpConnection> connections = ConcurrentHashMap.newKeySet();
  private final GrpcClient grpc;
  private final SocketAddress server;
  private final Map<String, String> headers;

  /**
   * Connects at the first call.
   *
   * @param headers of each call
   */
  SessionClient(EtcdEndpoint etcd, GrpcClientOptions options, Map<String, String> headers) {
    this.grpc = GrpcClient.client(etcd.vertx, options, EtcdClient.http2());
    this.server = SocketAddress.inetSocketAddress(etcd.port, "127.0.0.1");
    this.headers = headers;
  }

  <Q, R> Future<GrpcClientRequest<Q, R>> request(ServiceMethod<R, Q> method) {
    return grpc.request(server, method)
        .onSuccess(
            request -> {
              headers.forEach(request.headers()::set);
              connections.add(request.connection());
            });
  }

  <Q, R> Future<R> call(ServiceMethod<R, Q> method, Q message) {
    return request(method)
        .compose(request -> request.send(message).compose(response -> response.last()));
  }

  static PutRequest put(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
  }
}
