package io.balsa.migration;

import static io.balsa.kit.Await.await;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.balsa.kit.RawGrpc;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/** Relays gRPC calls that have one request, so that a test can delay them or look at them. */
final class CallProxy {
  static final String RANGE = "/etcdserverpb.KV/Range";
  static final String TXN = "/etcdserverpb.KV/Txn";
  private static final int FRAME_BYTES = 5;

  /** Takes a call's path and request. The call is relayed when the future has succeeded. */
  volatile BiFunction<String, Buffer, Future<?>> before = (path, body) -> Future.succeededFuture();

  /** Takes a call's path and response. */
  volatile BiConsumer<String, Buffer> after = (path, body) -> {};

  /** How many of the next transactions are refused as an overloaded etcd refuses them. */
  final AtomicInteger overloadedTransactions = new AtomicInteger();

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

  private void relay(HttpServerRequest call) {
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
