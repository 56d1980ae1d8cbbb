package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cli.ClusterOptions.Connection;
import io.balsa.config.ClientTls;
import io.balsa.data.Endpoint;
import io.balsa.kit.TempVertx;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Commands at stand-ins for members that stop answering. */
@Timeout(60)
class SilentMemberTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final int LONG_BYTES = 1 << 20;

  @TempVertx private Vertx vertx;

  private String serve(Handler<HttpServerRequest> handler) {
    return "http://127.0.0.1:"
        + vertx
            .createHttpServer()
            .requestHandler(handler)
            .listen(0, "127.0.0.1")
            .await()
            .actualPort();
  }

  @Test
  void aBodyThatStopsFailsAndOneThatIsNotReadWaits() throws Exception {
    String url =
        serve(
            request -> {
              switch (request.path()) {
                case "/v3/kv/range" -> request.response().setChunked(true).write("{\"kvs\":[");
                case "/long" -> request.response().end(Buffer.buffer(new byte[LONG_BYTES]));
                default -> request.response().end();
              }
            });
    ClientTls plain = ClientTls.of(Optional.empty(), Optional.empty(), Optional.empty());
    ClusterClient client =
        new ClusterClient(
            new Connection(List.of(Endpoint.parse(url).orElseThrow()), plain, User.NOBODY));

    try (InputStream unread = client.stream("/long", null, SECOND)) {
      client.limitAnswers(SECOND.multipliedBy(2));
      assertThatThrownBy(() -> client.read(new JsonObject(), new RangeReader(), item -> {}))
          .hasMessage("the answer of " + url + " broke off: nothing received for 2 s");
      assertThat(unread.readAllBytes()).hasSize(LONG_BYTES);
    }
  }

  /** The second member's refusal ends the command, which it does only if it gets there in time. */
  @Test
  void keepAliveMovesOnBeforeTheLeaseExpires() {
    AtomicBoolean isFrozen = new AtomicBoolean();
    String first =
        serve(
            request -> {
              if (!isFrozen.get()) {
                isFrozen.set(request.path().endsWith("/keepalive"));
                request.response().end("{\"id\":\"7\",\"ttlSeconds\":2,\"remainingSeconds\":2}");
              }
            });
    String second =
        serve(
            request -> {
              if (request.path().endsWith("/keepalive")) {
                request.response().setStatusCode(404).end("{\"detail\":\"it was revoked\"}");
              } else {
                request.response().setStatusCode(isFrozen.get() ? 200 : 503).end();
              }
            });

    assertThat(Console.run("lease", "keep-alive", "7", "--endpoints", first + "," + second))
        .isEqualTo(
            new Console(
                1, "applied: lease 7, 2 of 2 s remain\n", "balsa: refused: it was revoked\n"));
  }
}
