package io.balsa.net;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Endpoint;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.internal.VertxInternal;
import java.net.InetAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ListenAddressesTest {
  @TempVertx private Vertx vertx;

  @Test
  void aPortIsReopenedRightAfterItsCloseThoughTheAcceptorIsBusy() {
    int port = Ports.free();
    HttpServer first = listen(port);
    AtomicBoolean isBusy = new AtomicBoolean(true);
    keepFromItsSelector(((VertxInternal) vertx).acceptorEventLoopGroup(), isBusy);
    try {
      await(first.close());

      assertThat(listen(port).actualPort()).isEqualTo(port);
    } finally {
      isBusy.set(false);
    }
  }

  private HttpServer listen(int port) {
    HttpServer server = vertx.createHttpServer().requestHandler(request -> {});
    return await(
        ListenAddresses.listen(vertx, server, "127.0.0.1", port, "test", "choose another"));
  }

  /** An event loop runs its tasks for up to a second before it selects. */
  private static void keepFromItsSelector(Executor loop, AtomicBoolean isBusy) {
    if (isBusy.get()) {
      loop.execute(() -> keepFromItsSelector(loop, isBusy));
    }
  }

  @Test
  void warnsOfANameThatDebianMapsToLoopback() throws Exception {
    InetAddress own = InetAddress.getByName("127.0.1.1");
    Endpoint named = new Endpoint(false, "db1", 2380);

    assertThat(ListenAddresses.warning(named, own).orElseThrow())
        .startsWith("other hosts cannot reach http://db1:2380");
    assertThat(ListenAddresses.warning(named, InetAddress.getByName("10.0.0.1"))).isEmpty();
    assertThat(ListenAddresses.warning(new Endpoint(false, "127.0.1.1", 2380), own)).isEmpty();
  }
}
