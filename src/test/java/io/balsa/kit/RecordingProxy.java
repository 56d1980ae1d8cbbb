package io.balsa.kit;

import static io.balsa.kit.Await.await;

import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** An HTTP proxy to one port of this machine that records what it relays. It relays no streams. */
public final class RecordingProxy implements AutoCloseable {
  /** One request to the member, with its response. */
  public record Relayed(
      String method,
      String uri,
      int requestBytes,
      int status,
      int responseBytes,
      String contentType) {}

  private record Answer(int status, MultiMap headers, Buffer body) {}

  private final List<Relayed> relayed = new CopyOnWriteArrayList<>();
  private final int target;
  private final HttpClientAgent upstream;
  private final HttpServer server;
  private volatile boolean repeats;
  private volatile boolean dropsMethodHeader;
  private volatile boolean isJsonOnly;
  private volatile boolean dies;

  /** Listens on a port that the system picks. */
  public RecordingProxy(Vertx vertx, int target) {
    this.target = target;
    upstream = vertx.createHttpClient();
    server = vertx.createHttpServer().requestHandler(this::serve);
    await(server.listen(0, "127.0.0.1"));
  }

  public int port() {
    return server.actualPort();
  }

  public String url() {
    return "http://127.0.0.1:" + port();
  }

  /** Sends each PUT and DELETE twice, as nginx does when the first response is lost. */
  public RecordingProxy repeating() {
    repeats = true;
    return this;
  }

  /**
   * Closes the connection instead of responding, like a member that dies after executing a request.
   */
  public RecordingProxy dying() {
    dies = true;
    return this;
  }

  /** Does not pass on the header {@code Balsa-Method}. */
  public RecordingProxy droppingMethodHeader() {
    dropsMethodHeader = true;
    return this;
  }

  /** Drops {@code Accept}, and refuses binary bodies with status 415. */
  public RecordingProxy jsonOnly() {
    isJsonOnly = true;
    return this;
  }

  /** Returns the requests whose URI has this prefix, in the order of their responses. */
  public List<Relayed> relayed(String uriStart) {
    return relayed.stream().filter(each -> each.uri().startsWith(uriStart)).toList();
  }

  private void serve(HttpServerRequest request) {
    boolean isTwice =
        repeats && List.of(HttpMethod.PUT, HttpMethod.DELETE).contains(request.method());
    request
        .body()
        .compose(
            body ->
                isTwice
                    ? relay(request, body).compose(lost -> relay(request, body))
                    : relay(request, body))
        .onComplete(
            answer -> {
              if (dies) {
                request.connection().close();
                return;
              }
              request.response().headers().setAll(answer.headers()).remove("transfer-encoding");
              request.response().setStatusCode(answer.status()).end(answer.body());
            },
            failure -> request.response().setStatusCode(502).end());
  }

  private Future<Answer> relay(HttpServerRequest request, Buffer body) {
    String uri = request.uri();
    if (isJsonOnly && uri.contains("binary=") && body.length() > 0) {
      relayed.add(new Relayed(request.method().name(), uri, body.length(), 415, 0, null));
      return Future.succeededFuture(new Answer(415, HttpHeaders.headers(), Buffer.buffer()));
    }
    return upstream
        .request(request.method(), target, "127.0.0.1", uri)
        .compose(
            out -> {
              out.headers().setAll(request.headers());
              if (dropsMethodHeader) {
                out.headers().remove("Balsa-Method");
              }
              if (isJsonOnly) {
                out.headers().remove("Accept");
              }
              return out.send(body)
                  .compose(
                      in -> in.body().map(all -> new Answer(in.statusCode(), in.headers(), all)));
            })
        .map(
            answer -> {
              relayed.add(
                  new Relayed(
                      request.method().name(),
                      uri,
                      body.length(),
                      answer.status(),
                      answer.body().length(),
                      answer.headers().get("Content-Type")));
              return answer;
            });
  }

  @Override
  public void close() {
    await(server.close());
    await(upstream.close());
  }
}
