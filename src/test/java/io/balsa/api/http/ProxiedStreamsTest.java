package io.balsa.api.http;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.EventStream;
import io.balsa.kit.RawHttp;
import io.balsa.kit.TempVertx;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketFrame;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that streamed responses can pass a proxy that buffers responses and closes idle
 * connections.
 */
class ProxiedStreamsTest {
  private static final byte[] VALUE = {'v'};

  @TempVertx private static Vertx vertx;
  private ApiServer server;

  @AfterEach
  void stop() {
    server.close();
  }

  /** Uses HTTP/1.0, as nginx does. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          GET /v1/watch?key=a|''
          POST /v3/watch|{"create_request":{"key":"YQ=="}}
          POST /v3/lease/keepalive|{"ID":"7"}
          POST /v3/election/observe|{"name":"ZQ=="}
          """)
  void aStreamAsksNotToBeBuffered(String request, String body) {
    server = ApiServer.start(vertx);
    RawHttp client = server.client();
    client.send("PUT", "/v1/kv/e/1", VALUE);

    client.write(request + " HTTP/1.0\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
    RawHttp.Answer head = client.read(true);

    assertThat(head.status()).isEqualTo(200);
    assertThat(head.header("x-accel-buffering")).isEqualTo("no");
    assertThat(head.header("transfer-encoding")).isNull();
  }

  @Test
  void soDoesABatchThatIsAnsweredInParts() {
    server = ApiServer.start(vertx);
    server.replica.silent = true;
    RawHttp client = server.client();
    String calls = "{\"op\":\"put\",\"key\":\"a\",\"value\":\"v\"}\n{\"op\":\"none\"}\n";

    client.write("POST", "/v1/batch", calls.getBytes(StandardCharsets.UTF_8));

    assertThat(client.read(true).header("x-accel-buffering")).isEqualTo("no");
    server.replica.speak();
  }

  @Test
  void aQuietElectionIsPaddedWithinItsLines() {
    server = ApiServer.start(vertx, options -> options.withTimeouts(300, 600));
    HttpClientAgent http = vertx.createHttpClient();
    Promise<String> first = Promise.promise();

    http.request(HttpMethod.POST, server.port, "127.0.0.1", "/v3/election/observe")
        .compose(
            request ->
                request
                    .send(Buffer.buffer("{\"name\":\"ZQ==\"}"))
                    .map(response -> response.handler(part -> first.tryComplete(part.toString()))));

    assertThat(await(first.future())).isEqualTo(" ");
    await(http.close());
  }

  @Test
  void aQuietWebSocketIsKeptOpen() {
    server = ApiServer.start(vertx, options -> options.withTimeouts(300, 600));
    WebSocketClient sockets = vertx.createWebSocketClient();
    Promise<WebSocketFrame> first = Promise.promise();

    sockets
        .connect(server.port, "127.0.0.1", "/v3/election/observe")
        .onSuccess(socket -> socket.frameHandler(first::tryComplete));

    assertThat(await(first.future()).isPing()).isTrue();
    await(sockets.close());
  }

  /** The replica's clock is stopped, so the report cannot be its periodic report. */
  @Test
  void aResumedWatchWithHeartbeatsReportsWhenItHasCaughtUp() {
    server = ApiServer.start(vertx);
    server.client().send("PUT", "/v1/kv/a", VALUE);
    server.client().send("PUT", "/v1/kv/b", VALUE);

    try (EventStream watch =
        new EventStream(server.client(), "/v1/watch?key=a&from=2", "Balsa-Alive-Ms: 60000")) {
      assertThat(watch.next().type()).isEqualTo("alive");
      assertThat(watch.nextChange().id()).isEqualTo("2");
      EventStream.Event caughtUp = watch.next();

      assertThat(caughtUp.type()).isEqualTo("progress");
      assertThat(caughtUp.id()).isEqualTo("3");
    }
  }
}
