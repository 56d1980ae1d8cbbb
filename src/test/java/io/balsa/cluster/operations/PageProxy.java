package io.balsa.cluster.operations;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.PoolOptions;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** A reverse proxy between a browser and a member. It can hold back responses. */
final class PageProxy {
  private final HttpClientAgent upstream;
  private final HttpServer server;
  private final int target;
  private final String prefix;
  private final String scheme;
  private final AtomicInteger answeredWrites = new AtomicInteger();
  private final AtomicInteger heldReads = new AtomicInteger();
  private volatile Promise<Void> gate = Promise.promise();
  private volatile Promise<Void> readGate = Promise.promise();
  private volatile Predicate<String> isHeld = _ -> false;

  /**
   * Listens on a port that the system picks, until its Vert.x closes.
   *
   * @param prefix the path below which the member is served, such as {@code /balsa}; may be empty
   */
  PageProxy(Vertx vertx, int target, String prefix, HttpServerOptions options) {
    this.target = target;
    this.prefix = prefix;
    this.scheme = options.isSsl() ? "https" : "http";
    gate.complete();
    upstream = vertx.createHttpClient(new PoolOptions().setHttp1MaxSize(64));
    server =
        await(vertx.createHttpServer(options).requestHandler(this::relay).listen(0, "127.0.0.1"));
  }

  /** Returns the URL of the page. */
  String url() {
    return scheme + "://127.0.0.1:" + server.actualPort() + prefix + "/";
  }

  /** From now on, writes reach the member, but their responses wait for {@link #release}. */
  void holdWrites() {
    gate = Promise.promise();
  }

  void release() {
    gate.complete();
  }

  /**
   * From now on, the responses to reads whose URI passes the test wait for {@link #releaseReads}.
   */
  void holdReads(Predicate<String> test) {
    readGate = Promise.promise();
    isHeld = test;
  }

  void releaseReads() {
    isHeld = _ -> false;
    readGate.complete();
  }

  /** Returns how many reads have been held back in all. */
  int heldReads() {
    return heldReads.get();
  }

  /** Returns how many writes the member has answered, including those that are held back. */
  int answeredWrites() {
    return answeredWrites.get();
  }

  void awaitWrites(int count) {
    until("the member has answered " + count + " writes", () -> answeredWrites() >= count);
  }

  private void relay(HttpServerRequest request) {
    if (!request.uri().startsWith(prefix + "/")) {
      request.response().setStatusCode(404).end();
      return;
    }
    String uri = request.uri().substring(prefix.length());
    boolean isWrite = !request.method().equals(HttpMethod.GET) && uri.startsWith("/v1/");
    request
        .body()
        .compose(
            body ->
                upstream
                    .request(request.method(), target, "127.0.0.1", uri)
                    .compose(
                        out -> {
                          out.headers().setAll(request.headers()).remove("Host");
                          return out.send(body).compose(in -> respond(request, in, isWrite));
                        }))
        .onFailure(failure -> request.connection().close());
  }

  private Future<Void> respond(HttpServerRequest request, HttpClientResponse in, boolean isWrite) {
    request.response().setStatusCode(in.statusCode()).headers().setAll(in.headers());
    if (!isWrite && !isHeld.test(request.uri().substring(prefix.length()))) {
      return in.pipeTo(request.response());
    }
    return in.body()
        .compose(
            body -> {
              Promise<Void> until = isWrite ? gate : readGate;
              (isWrite ? answeredWrites : heldReads).incrementAndGet();
              return until.future().compose(open -> request.response().end(body));
            });
  }
}
