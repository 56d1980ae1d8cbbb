package io.balsa.api.etcd;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Held.held;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.KVGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseGrantRequest;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.RangeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.RangeResponse;
import io.balsa.api.etcd.proto.mvccpb.KeyValue;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;
import java.util.Collection;
import java.util.List;

/** Clients that speak etcd's protocol to one member, over sockets. */
public final class EtcdEndpoint {
  private static final String HOST = "127.0.0.1";

  public final Vertx vertx;
  public final int port;
  private final TestMember member;
  private final GrpcClient grpc;
  private final HttpClient http;

  EtcdEndpoint(TestMember member) {
    this.member = member;
    vertx = member.vertx();
    port = member.port();
    grpc = GrpcClient.client(vertx);
    http = vertx.createHttpClient();
  }

  /** A write may succeed earlier: before the cluster version is raised. */
  void awaitReady() {
    member.awaitReady();
  }

  /** Stops the member; its clients go on. */
  public void stopMember() {
    member.stop();
  }

  /** How a call ended; the body is null unless it is OK. */
  public record Answer<T>(GrpcStatus status, String message, T body) {
    public T ok() {
      assertThat(status).as(message).isEqualTo(GrpcStatus.OK);
      return body;
    }

    public void refused(GrpcStatus expected, String text) {
      assertThat(message).isEqualTo(text);
      assertThat(status).isEqualTo(expected);
    }
  }

  /** An answer of the gateway. */
  record Json(int status, JsonObject body) {}

  /** A call that may still be cancelled. */
  public record Started<Q, R>(GrpcClientRequest<Q, R> request, Future<Answer<R>> answer) {}

  public GrpcClient newClient() {
    return held(GrpcClient.client(vertx));
  }

  <Q, R> Started<Q, R> start(ServiceMethod<R, Q> method, Q message) {
    return start(grpc, method, message);
  }

  <Q, R> Started<Q, R> start(GrpcClient client, ServiceMethod<R, Q> method, Q message) {
    return start(request(client, method), message);
  }

  public <Q, R> Started<Q, R> start(GrpcClientRequest<Q, R> request, Q message) {
    Future<GrpcClientResponse<Q, R>> response = request.response();
    request.end(message);
    return new Started<>(request, response.compose(EtcdEndpoint::answer));
  }

  public <Q, R> GrpcClientRequest<Q, R> request(GrpcClient client, ServiceMethod<R, Q> method) {
    return await(client.request(SocketAddress.inetSocketAddress(port, HOST), method));
  }

  private static <Q, R> Future<Answer<R>> answer(GrpcClientResponse<Q, R> response) {
    return response
        .last()
        .transform(
            last ->
                Future.succeededFuture(
                    new Answer<>(
                        response.status(),
                        response.statusMessage(),
                        last.succeeded() ? last.result() : null)));
  }

  /**
   * A call whose answers come one by one; they are added to {@code into}, until it is cancelled.
   */
  public <Q, R> GrpcClientRequest<Q, R> listen(
      ServiceMethod<R, Q> method, Q message, Collection<R> into) {
    GrpcClientRequest<Q, R> request = request(newClient(), method);
    request.response().onSuccess(response -> response.handler(into::add));
    request.end(message);
    return request;
  }

  public <Q, R> Answer<R> call(ServiceMethod<R, Q> method, Q message) {
    return await(start(method, message).answer());
  }

  Json json(String path, String text) {
    return json(http, port, path, text);
  }

  /** Asks the gateway at a port of this machine. */
  static Json json(HttpClient http, int port, String path, String text) {
    return await(
        http.request(HttpMethod.POST, port, HOST, path)
            .compose(
                request -> // The body is asked for on the event loop, before any of it can come.
                request
                        .send(text)
                        .compose(
                            response ->
                                response
                                    .body()
                                    .map(body -> new Json(response.statusCode(), object(body))))));
  }

  private static JsonObject object(Buffer body) {
    return body.length() == 0 ? new JsonObject() : body.toJsonObject();
  }

  // ---- What many tests need

  void grant(long id, long ttlSeconds) {
    call(
            LeaseGrpcClient.LeaseGrant,
            LeaseGrantRequest.newBuilder().setID(id).setTTL(ttlSeconds).build())
        .ok();
  }

  /** The items under a prefix of less than 256 of its last byte. */
  List<KeyValue> items(String prefix) {
    byte[] end = prefix.getBytes();
    end[end.length - 1]++;
    RangeResponse found =
        call(
                KVGrpcClient.Range,
                RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(prefix))
                    .setRangeEnd(ByteString.copyFrom(end))
                    .build())
            .ok();
    return found.getKvsList();
  }

  List<String> keys(String prefix) {
    return items(prefix).stream().map(item -> item.getKey().toStringUtf8()).toList();
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
