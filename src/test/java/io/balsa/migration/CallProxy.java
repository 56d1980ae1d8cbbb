package io.balsa.migration;

import static io.balsa.kit.Await.await;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.balsa.api.etcd.proto.etcdserverpb.ResponseHeader;
import io.balsa.api.etcd.proto.etcdserverpb.WatchRequest;
import io.balsa.api.etcd.proto.etcdserverpb.WatchResponse;
import io.balsa.kit.RawGrpc;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/**
 * Relays gRPC calls that have one request, and watches, so that a test can delay them or look at
 * them.
 */
final class CallProxy {
  static final String RANGE = "/etcdserverpb.KV/Range";
  static final String TXN = "/etcdserverpb.KV/Txn";
  private static final String WATCH = "/etcdserverpb.Watch/Watch";
  private static final int FRAME_BYTES = 5;

  /** Takes a call's path and request. The call is relayed when the future has succeeded. */
  volatile BiFunction<String, Buffer, Future<?>> before = (path, body) -> Future.succeededFuture();

  /** Takes a call's path and response. */
  volatile BiConsumer<String, Buffer> after = (path, body) -> {};

  /** How many of the next transactions are refused as an overloaded etcd refuses them. */
  final AtomicInteger overloadedTransactions = new AtomicInteger();

  /** Watches get their responses only once this future has succeeded. */
  volatile Future<?> watchResponses = Future.succeededFuture();

  /**
   * The response to each progress request. It overtakes the responses that are held back, as it
   * does in older releases of etcd (etcd-io/etcd#15220).
   */
  volatile long progressRevision;

  final int port;
  private final HttpClient client;
  private final int target;

  CallProxy(Vertx vertx, int target) {
    this.target = target;
    this.client = vertx.createHttpClient(RawGrpc.h2c());
    this.port =
        await(vertx.createHttpServer().requestHandler(this::relay).listen(0, "127.0.0.1"))
            .actualPort();
  }

  static <T> T parse(Parser<T> parser, Buffer body) {
    try {
      return parser.parseFrom(body.getBytes(FRAME_BYTES, body.length()));
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private void relayWatch(HttpServerRequest call, HttpClientRequest request) {
    request.headers().addAll(call.headers());
    request.setChunked(true);
    call.response().putHeader("content-type", "application/grpc").setChunked(true).writeHead();
    call.handler(
        frame -> {
          if (parse(WatchRequest.parser(), frame).hasProgressRequest()) {
            WatchResponse progress =
                WatchResponse.newBuilder()
                    .setWatchId(-1)
                    .setHeader(ResponseHeader.newBuilder().setRevision(progressRevision))
                    .build();
            call.response().write(RawGrpc.frame(progress.toByteArray()));
          } else {
            request.write(frame);
          }
        });
    call.resume();
    request
        .response()
        .onSuccess(
            response -> {
              response.pause();
              watchResponses.onSuccess(released -> response.pipeTo(call.response()));
            });
  }

  private void relay(HttpServerRequest call) {
    if (call.path().equals(WATCH)) {
      call.pause();
      client
          .request(HttpMethod.POST, target, "127.0.0.1", WATCH)
          .onSuccess(request -> relayWatch(call, request));
      return;
    }
    call.body()
        .compose(body -> before.apply(call.path(), body).compose(done -> send(call, body)))
        .onFailure(failure -> call.response().reset());
  }

  private Future<Void> send(HttpServerRequest call, Buffer body) {
    if (call.path().equals(TXN) && overloadedTransactions.getAndDecrement() > 0) {
      return call.response()
          .putHeader("content-type", "application/grpc")
          .putHeader("grpc-status", "8")
          .putHeader("grpc-message", "etcdserver: too many requests")
          .end();
    }
    return client
        .request(HttpMethod.POST, target, "127.0.0.1", call.path())
        .compose(
            request -> {
              request.headers().addAll(call.headers());
              return request
                  .send(body)
                  .compose(response -> response.body().compose(all -> answer(call, response, all)));
            });
  }

  private Future<Void> answer(HttpServerRequest call, HttpClientResponse response, Buffer body) {
    call.response().headers().addAll(response.headers());
    if (body.length() == 0) {
      return call.response().end();
    }
    after.accept(call.path(), body);
    call.response().trailers().addAll(response.trailers());
    return call.response().end(body);
  }
}
