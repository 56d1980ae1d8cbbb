package io.balsa.kit;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;

/** gRPC calls to loopback as HTTP/2 requests, whose bytes the test chooses and sees. */
public final class RawGrpc {
  private static final int PREFIX_BYTES = 5;

  private final HttpClient client;

  /** How a call ended: {@code grpc-status}, {@code grpc-message} and the framed messages. */
  public record Response(int code, String text, Buffer body) {
    /** Once the response has ended. */
    public static Response of(HttpClientResponse response, Buffer body) {
      return response.getHeader("grpc-status") == null
          ? new Response(
              Integer.parseInt(response.getTrailer("grpc-status")),
              response.getTrailer("grpc-message"),
              body)
          : new Response(
              Integer.parseInt(response.getHeader("grpc-status")),
              response.getHeader("grpc-message"),
              body);
    }

    /** The one message of a call that must have succeeded. */
    public byte[] only() {
      assertThat(code).as(text).isZero();
      assertThat(body.getByte(0)).isZero();
      assertThat(body.getInt(1)).isEqualTo(body.length() - PREFIX_BYTES);
      return body.getBytes(PREFIX_BYTES, body.length());
    }
  }

  public RawGrpc(Vertx vertx) {
    client = Held.held(vertx.createHttpClient(h2c()));
  }

  /** Cleartext HTTP/2 with prior knowledge. */
  public static HttpClientOptions h2c() {
    return new HttpClientOptions()
        .setProtocolVersion(HttpVersion.HTTP_2)
        .setHttp2ClearTextUpgrade(false);
  }

  /** The message behind its length prefix, not compressed. */
  public static Buffer frame(byte[] message) {
    return Buffer.buffer().appendByte((byte) 0).appendInt(message.length).appendBytes(message);
  }

  /** A request that has its headers and is not sent yet; the token may be null. */
  public Future<HttpClientRequest> request(int port, String path, String token) {
    return client
        .request(HttpMethod.POST, port, "127.0.0.1", path)
        .map(
            request -> {
              request.putHeader("content-type", "application/grpc").putHeader("te", "trailers");
              return token == null ? request : request.putHeader("token", token);
            });
  }

  /** Sends each chunk in a write of its own, and reads the response to its end. */
  public Future<Response> call(int port, String path, String token, Buffer... chunks) {
    return request(port, path, token)
        .compose(
            request -> {
              request.setChunked(true);
              for (Buffer chunk : chunks) {
                request.write(chunk);
              }
              request.end();
              // The body is asked for on the event loop, before any of it can come.
              return request
                  .response()
                  .compose(response -> response.body().map(body -> Response.of(response, body)));
            });
  }
}
