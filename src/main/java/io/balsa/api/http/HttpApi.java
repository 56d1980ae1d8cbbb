package io.balsa.api.http;

import io.balsa.data.Bytes;
import io.balsa.port.EventLoopState;
import io.balsa.protocol.JsonText;
import io.balsa.protocol.Keys;
import io.balsa.protocol.Problem;
import io.balsa.protocol.RequestKind;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The HTTP API on one event loop.
 *
 * <p>Keys may hold any bytes, which a router would normalise. So their paths are taken from the
 * request target as it was sent. All other paths go through a router.
 */
public final class HttpApi implements Handler<HttpServerRequest> {
  private static final String KEYS_PATH = Route.KEYS.template();
  private static final String KEY_PATH = KEYS_PATH + "/";
  private static final List<HttpMethod> KEY_METHODS =
      List.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.PUT, HttpMethod.DELETE);
  private static final List<HttpMethod> KEYS_METHODS =
      List.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.DELETE);

  private final EventLoopState loop;
  private final RequestMetrics metrics;
  private final KeyResource key;
  private final DocumentResource documents;
  private final WatchResource watches;
  private final HttpRouter router;
  private final OriginPolicy origins;

  /** Must be called on the event loop that it will serve. */
  public HttpApi(EventLoopState loop) {
    this.loop = loop;
    this.metrics = new RequestMetrics(loop.options().registry());
    this.documents = new DocumentResource(loop.options());
    this.key = new KeyResource(loop, documents);
    this.watches = new WatchResource(loop);
    this.router = HttpRouter.ofAll(loop, metrics, documents, watches);
    this.origins = new OriginPolicy(loop, metrics);
  }

  /**
   * Whether a request may be served, whichever API it is for. If not, it is answered here. Call
   * this first for each request that is not gRPC, which browsers cannot send by themselves.
   */
  public boolean admits(HttpServerRequest request) {
    return origins.admits(request);
  }

  @Override
  public void handle(HttpServerRequest request) {
    RequestTarget target = RequestTarget.of(request);
    String path = target.path();
    if (path.startsWith(KEY_PATH)) {
      Exchange exchange = exchange(request, Route.KEY, target.query());
      exchange.run(() -> serveKey(exchange, path.substring(KEY_PATH.length())));
    } else if (path.equals(KEYS_PATH)) {
      Exchange exchange = exchange(request, Route.KEYS, target.query());
      exchange.run(() -> serveKeys(exchange));
    } else {
      router.handle(request);
    }
  }

  private Exchange exchange(HttpServerRequest request, Route route, String rawQuery) {
    return new Exchange(loop, metrics, request, route, rawQuery, null);
  }

  /** Answers a request whose first line is longer than the server takes. */
  public static void refuseLongLine(HttpServerRequest request, int bytesMax) {
    refuse(request, Problem.uriTooLong("request line: longer than " + bytesMax + " bytes"));
  }

  /** Answers a request with more headers than the server takes. */
  public static void refuseLongHeaders(HttpServerRequest request, int bytesMax) {
    refuse(request, Problem.headersTooLarge("headers: longer than " + bytesMax + " bytes"));
  }

  /** Answers what is not HTTP. */
  public static void refuseMalformed(HttpServerRequest request) {
    refuse(request, Problem.invalid("request: malformed HTTP"));
  }

  private static void refuse(HttpServerRequest request, Problem problem) {
    request
        .response()
        .setStatusCode(problem.status())
        .putHeader(HttpHeaders.CONTENT_TYPE, Problem.CONTENT_TYPE)
        .end(JsonText.of(problem::write))
        // Not close(), which lets the other streams of HTTP/2 continue for a while.
        .onComplete(none -> request.connection().shutdown(0, TimeUnit.SECONDS));
  }

  /** Ends the watches, which would keep the server from stopping. */
  public void stop() {
    watches.stop();
  }

  private void serveKey(Exchange exchange, String escaped) {
    begin(exchange, KEY_METHODS);
    Bytes name = Keys.key(PercentCoding.decode(escaped, false, "key"), "key");
    switch (exchange.method().name()) {
      case "PUT" -> key.put(exchange, name);
      case "DELETE" -> key.delete(exchange, name);
      default -> key.get(exchange, name);
    }
  }

  private void serveKeys(Exchange exchange) {
    begin(exchange, KEYS_METHODS);
    boolean deletes = exchange.method() == HttpMethod.DELETE;
    documents.serve(exchange, deletes ? RequestKind.DELETE_PREFIX : RequestKind.RANGE);
  }

  private static void begin(Exchange exchange, List<HttpMethod> allowed) {
    if (!allowed.contains(exchange.method())) {
      throw exchange.notAllowed(allowed);
    }
    exchange.begin();
  }
}
