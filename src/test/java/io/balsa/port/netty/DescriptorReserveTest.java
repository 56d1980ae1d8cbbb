package io.balsa.port.netty;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.RawHttp;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DescriptorReserveTest {
  private static final long SECOND = 1_000_000_000L;

  @TempVertx private static Vertx vertx;
  private final AtomicLong open = new AtomicLong();
  private final AtomicLong nanos = new AtomicLong();

  @Test
  void letsConnectionsInUpToItsReserve() {
    DescriptorReserve descriptors = new DescriptorReserve(1_000, open::get, nanos::get);
    open.set(100);

    int connections = 0;
    while (open.incrementAndGet() < 2_000 && descriptors.hasRoom()) {
      connections++;
    }

    assertThat(connections).isEqualTo(750);
  }

  @Test
  void letsThemInAgainWhenOthersAreClosed() {
    DescriptorReserve descriptors = new DescriptorReserve(1_000, open::get, nanos::get);
    open.set(851);
    assertThat(descriptors.hasRoom()).isFalse();
    open.set(850);

    nanos.addAndGet(SECOND / 10);

    assertThat(descriptors.hasRoom()).isTrue();
    assertThat(descriptors.hasRoom()).isTrue(); // Not counted as open: it is closed again.
  }

  @Test
  void seesWhatOthersOpenMeanwhile() {
    DescriptorReserve descriptors = new DescriptorReserve(1_000, open::get, nanos::get);
    assertThat(descriptors.hasRoom()).isTrue();
    open.set(900);

    nanos.addAndGet(SECOND);

    assertThat(descriptors.hasRoom()).isFalse();
  }

  @Test
  void keepsHalfOfASmallLimit() {
    open.set(51);

    assertThat(new DescriptorReserve(100, open::get, nanos::get).hasRoom()).isFalse();
  }

  /** Also those that send nothing. */
  @Test
  void aClientBeyondTheLimitIsClosedAtOnceAndOthersAreServed() throws Exception {
    DescriptorReserve descriptors = new DescriptorReserve(300, open::get, nanos::get);
    HttpServer server =
        ClientServer.create(
                vertx,
                new HttpServerOptions(),
                0,
                descriptors,
                new ConnectionMemory(1 << 30),
                each -> {})
            .requestHandler(request -> request.response().end());
    int port = await(server.listen(0, "127.0.0.1")).actualPort();
    try (RawHttp served = new RawHttp(port)) {
      assertThat(served.send("GET", "/version").status()).isEqualTo(200);
      open.set(151);
      nanos.addAndGet(SECOND);

      try (Socket silent = new Socket("127.0.0.1", port)) {
        silent.setSoTimeout(20_000);
        assertThat(silent.getInputStream().read()).isEqualTo(-1);
      }
      assertThat(served.send("GET", "/version").status()).isEqualTo(200);
    } finally {
      await(server.close());
    }
  }
}
