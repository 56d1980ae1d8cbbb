package io.balsa.load;

import io.balsa.data.Endpoint;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpConnectOptions;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;

/**
 * One HTTP/2 connection for gRPC calls. The general gRPC client would take more of the processor
 * than the store does.
 */
final class GrpcConnection {
  private static final int PREFIX_BYTES = 5; // Of a message: whether it is compressed, its length.
  private static final CharSequence STATUS = HttpHeaders.createOptimized("grpc-status");
  private static final CharSequence MESSAGE = HttpHeaders.createOptimized("grpc-message");

  private final HttpClientConnection http;
  private final Endpoint endpoint;
  private final String token;
  private volatile boolean isClosed;

  private GrpcConnection(HttpClientConnection http, Endpoint endpoint, String token) {
    this.http = http;
    this.endpoint = endpoint;
    this.token = token;
    http.closeHandler(none -> isClosed = true).exceptionHandler(lost -> {}); // Its calls fail.
  }

  /**
   * Connects, on the event loop of the caller.
   *
   * @param token of the user; null for none
   */
  static Future<GrpcConnection> open(HttpClientAgent client, Endpoint endpoint, String token) {
    return client
        .connect(
            new HttpConnectOptions()
                .setHost(endpoint.urlHost())
                .setPort(endpoint.port())
                .setSsl(endpoint.tls()))
        .map(http -> new GrpcConnection(http, endpoint, token));
  }

  /** What all calls of a method have in common. */
  RequestOptions method(String path) {
    RequestOptions options =
        new RequestOptions()
            .setMethod(HttpMethod.POST)
            .setHost(endpoint.urlHost())
            .setPort(endpoint.port())
            .setSsl(endpoint.tls())
            .setURI(path)
            .putHeader("content-type", "application/grpc")
            .putHeader("te", "trailers");
    return token == null ? options : options.putHeader("token", token);
  }

  /** Makes a call with one message each way; returns the answer. */
  Future<Buffer> call(RequestOptions method, byte[] message) {
    if (isClosed) { // Vert.x would log an error for each call.
      return Future.failedFuture(endpoint + " has closed the connection");
    }
    return http.request(method)
        .compose(request -> request.send(frame(message)))
        .compose(response -> response.body().compose(body -> answer(response, body)));
  }

  private static Future<Buffer> answer(HttpClientResponse response, Buffer body) {
    String failure = failure(response);
    if (failure != null) {
      return Future.failedFuture(failure);
    }
    return body.length() < PREFIX_BYTES || body.getInt(1) != body.length() - PREFIX_BYTES
        ? Future.failedFuture("the response is not exactly one message")
        : Future.succeededFuture(body.slice(PREFIX_BYTES, body.length()));
  }

  /** Why a call failed; null if it succeeded. */
  private static String failure(HttpClientResponse response) {
    String status = response.getTrailer(STATUS.toString());
    String message = response.getTrailer(MESSAGE.toString());
    if (status == null) { // An answer without a message has only headers.
      status = response.getHeader(STATUS);
      message = response.getHeader(MESSAGE);
    }
    if (status == null) {
      return "HTTP status " + response.statusCode() + " without a gRPC status";
    }
    return status.equals("0") ? null : message == null ? "gRPC status " + status : message;
  }

  /** Begins a call that goes on; {@code messages} receives each message of the answer. */
  Future<Void> open(RequestOptions method, byte[] message, Handler<Buffer> messages) {
    return http.request(method)
        .compose(
            request -> {
              request.exceptionHandler(closed -> {}); // It ends with the connection.
              request.setChunked(true).write(frame(message));
              return request.response();
            })
        .compose(
            response -> {
              String failure = response.getHeader(STATUS) == null ? null : failure(response);
              if (failure != null) {
                return Future.failedFuture(failure);
              }
              response.exceptionHandler(closed -> {}).handler(new Messages(messages));
              return Future.succeededFuture();
            });
  }

  private static Buffer frame(byte[] message) {
    return Buffer.buffer(PREFIX_BYTES + message.length)
        .appendByte((byte) 0)
        .appendInt(message.length)
        .appendBytes(message);
  }

  /** Puts together what arrives in pieces. */
  private static final class Messages implements Handler<Buffer> {
    private final Handler<Buffer> then;
    private Buffer rest = Buffer.buffer();

    Messages(Handler<Buffer> then) {
      this.then = then;
    }

    @Override
    public void handle(Buffer piece) {
      Buffer all = rest.length() == 0 ? piece : rest.appendBuffer(piece);
      int at = 0;
      while (all.length() - at >= PREFIX_BYTES) {
        int end = at + PREFIX_BYTES + all.getInt(at + 1);
        if (end > all.length()) {
          break;
        }
        then.handle(all.slice(at + PREFIX_BYTES, end));
        at = end;
      }
      rest = at == all.length() ? Buffer.buffer() : all.getBuffer(at, all.length());
    }
  }
}
