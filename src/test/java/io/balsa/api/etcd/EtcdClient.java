package io.balsa.api.etcd;

import static io.balsa.kit.Await.await;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.CompactionRequest;
import io.balsa.api.etcd.proto.etcdserverpb.DeleteRangeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.KVGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.PutRequest;
import io.balsa.api.etcd.proto.etcdserverpb.RequestOp;
import io.balsa.api.etcd.proto.etcdserverpb.TxnRequest;
import io.balsa.kit.RawGrpc;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientBuilder;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import java.util.concurrent.atomic.AtomicInteger;

/** A gRPC client on one connection. */
public final class EtcdClient implements AutoCloseable {
  private static final int WINDOW_BYTES = 65_535;

  public final AtomicInteger pings =
      new AtomicInteger(); // That the server sent, where they are counted.
  public final GrpcClient grpc;
  public final SocketAddress server;
  private final KVGrpcClient kv;

  public EtcdClient(Vertx vertx, int port) {
    server = SocketAddress.inetSocketAddress(port, "127.0.0.1");
    grpc = GrpcClient.client(vertx, new GrpcClientOptions().setMaxMessageSize(1 << 25), http2());
    kv = KVGrpcClient.create(grpc, server);
  }

  private EtcdClient(Vertx vertx, int port, HttpClientBuilder http) {
    server = SocketAddress.inetSocketAddress(port, "127.0.0.1");
    http.withConnectHandler(connection -> connection.pingHandler(ping -> pings.incrementAndGet()));
    grpc = GrpcClient.client(vertx, http.build());
    kv = KVGrpcClient.create(grpc, server);
  }

  public static EtcdClient countingPings(Vertx vertx, int port) {
    return new EtcdClient(vertx, port, vertx.httpClientBuilder().with(http2()));
  }

  /** With the windows of RFC 9113: what a client does not read waits at the server, not here. */
  public static HttpClientOptions http2() {
    return RawGrpc.h2c()
        .setHttp2ConnectionWindowSize(WINDOW_BYTES)
        .setInitialSettings(new Http2Settings().setInitialWindowSize(WINDOW_BYTES));
  }

  public WatchCall watch() {
    return new WatchCall(this, false);
  }

  public static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /** The revision of the put. */
  public long put(String key, String value) {
    return await(putSoon(key, value));
  }

  public Future<Long> putSoon(String key, String value) {
    return kv.put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build())
        .map(put -> put.getHeader().getRevision());
  }

  public long delete(String key) {
    return await(kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key)).build()))
        .getHeader()
        .getRevision();
  }

  /** Puts all keys at one revision. */
  public long putAll(String value, String... keys) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (String key : keys) {
      txn.addSuccess(
          RequestOp.newBuilder()
              .setRequestPut(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value))));
    }
    return await(kv.txn(txn.build())).getHeader().getRevision();
  }

  public void compact(long revision) {
    await(kv.compact(CompactionRequest.newBuilder().setRevision(revision).build()));
  }

  @Override
  public void close() {
    await(grpc.close());
  }
}
