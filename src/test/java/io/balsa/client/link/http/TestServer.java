package io.balsa.client.link.http;

import static io.balsa.kit.Await.await;

import io.balsa.client.BalsaException;
import io.balsa.kit.Await;
import io.balsa.port.netty.JoinedBuffers;
import io.balsa.protocol.BatchJson;
import io.balsa.protocol.BinaryJson;
import io.balsa.protocol.DocumentFormat;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** An HTTP server that answers as a test says, request by request; the last answer stays. */
public final class TestServer implements AutoCloseable {
  static final Handler<HttpServerRequest> SILENT = request -> {};
  static final Handler<HttpServerRequest> CLOSES = request -> request.connection().close();
  static final Handler<HttpServerRequest> STOPS_IN_THE_MIDDLE =
      request ->
          request
              .response()
              .putHeader("content-length", "100")
              .write("{\"revision\":2,")
              .onComplete(none -> request.connection().close());
  static final Handler<HttpServerRequest> NOT_BALSA =
      request -> request.response().end("<html>welcome</html>");
  static final Handler<HttpServerRequest> NOT_BALSA_UNAVAILABLE =
      request -> request.response().setStatusCode(503).end("<html>no backend</html>");
  static final Handler<HttpServerRequest> WRITTEN =
      request -> request.response().end("{\"revision\":12,\"version\":3}");
  static final Handler<HttpServerRequest> FOUND =
      request ->
          request
              .response()
              .putHeader("etag", "\"12\"")
              .putHeader("balsa-version", "3")
              .putHeader("balsa-create-revision", "10")
              .end("found");

  static final String CLUSTER_CHECK_PATH = "/v3/cluster/member/list";

  final List<HttpServerRequest> requests = new CopyOnWriteArrayList<>();
  final Map<HttpServerRequest, String> bodies = new ConcurrentHashMap<>();
  private final HttpServer server;

  /** Whether batches get the test's answers too. If not, they are refused and not recorded. */
  volatile boolean takesBatches;

  /** The same for the requests by which a client compares the clusters of its endpoints. */
  volatile boolean takesClusterChecks;

  @SafeVarargs
  TestServer(Vertx vertx, Handler<HttpServerRequest>... answers) {
    server =
        vertx
            .createHttpServer()
            .requestHandler(
                request -> {
                  if ((!takesClusterChecks && request.path().equals(CLUSTER_CHECK_PATH))
                      || (!takesBatches && request.path().equals(BatchJson.PATH))) {
                    request.response().setStatusCode(404).end();
                    return;
                  }
                  requests.add(request);
                  int at = Math.min(requests.size(), answers.length) - 1;
                  request
                      .body()
                      .onSuccess(body -> bodies.put(request, body.toString()))
                      .onComplete(none -> answers[at].handle(request));
                });
    await(server.listen(0, "127.0.0.1"));
  }

  static Handler<HttpServerRequest> problem(int status, String kind, String outcome) {
    return request ->
        request
            .response()
            .setStatusCode(status)
            .putHeader("content-type", "application/problem+json")
            .end(
                "{\"type\":\"urn:balsa:problem:%s\",\"title\":\"t\",\"status\":%d,\"detail\":\"because of %s\",\"outcome\":\"%s\"}"
                    .formatted(kind, status, kind, outcome));
  }

  String url() {
    return "http://127.0.0.1:" + server.actualPort();
  }

  @Override
  public void close() {
    await(server.close());
  }

  /** With what a request fails. */
  public static BalsaException failure(Future<?> future) {
    return (BalsaException) Await.failure(future);
  }

  /** Starts a response in the format of batches and watches. */
  static HttpServerResponse binaryResponse(HttpServerRequest request) {
    return request.response().putHeader("content-type", BinaryJson.MEDIA_TYPE);
  }

  /** Encodes lines of JSON in that format. Any other line stays as it is, and so is malformed. */
  static Buffer binary(String lines) {
    Buffer body = Buffer.buffer();
    lines
        .lines()
        .map(
            line ->
                line.startsWith("{")
                    ? JoinedBuffers.of(DocumentFormat.BINARY.encode(new JsonObject(line).copy()))
                    : Buffer.buffer(line))
        .forEach(body::appendBuffer);
    return body;
  }
}
