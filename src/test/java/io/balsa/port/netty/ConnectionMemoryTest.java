package io.balsa.port.netty;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.RawHttp;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import java.net.InetAddress;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class ConnectionMemoryTest {
  private static final int ONE_CONNECTION_BYTES = 4 << 10;

  private final ConnectionMemory memory = new ConnectionMemory(ONE_CONNECTION_BYTES);
  @TempVertx private Vertx vertx;

  /** Starts a server that responds with 200 if it can reserve memory for a long request head. */
  private static int listen(HttpServer server) {
    server.requestHandler(request -> request.response().setStatusCode(status(request)).end());
    return await(server.listen(0, "127.0.0.1")).actualPort();
  }

  private static int status(HttpServerRequest request) {
    return ConnectionMemory.tryKeepHead(request, 10_000) ? 200 : 429;
  }

  @Test
  void aConnectionBeyondTheLimitIsClosedUntilAnotherHasLeft() throws Exception {
    int port = listen(ClientServer.create(vertx, null, 100, 60_000, 0, memory, each -> {}));
    try (RawHttp first = new RawHttp(port)) {
      assertThat(first.send("GET", "/").status()).isEqualTo(429);
      try (Socket second = new Socket(InetAddress.getLoopbackAddress(), port)) {
        second.setSoTimeout(20_000);
        assertThat(second.getInputStream().read()).isEqualTo(-1);
      }
    }

    until("its memory is free", () -> memory.usedBytes() == 0);
    try (RawHttp third = new RawHttp(port)) {
      assertThat(third.send("GET", "/").status()).isEqualTo(429);
    }
  }

  @Test
  void aPortWithoutTheLimitTakesLongHeads() throws Exception {
    try (RawHttp client = new RawHttp(listen(vertx.createHttpServer()))) {
      assertThat(client.send("GET", "/").status()).isEqualTo(200);
    }
  }
}
