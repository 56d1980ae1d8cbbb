package io.balsa.net;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.never;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Endpoint;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.internal.VertxInternal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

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

  /** Any program that asks for a free port could otherwise get it just before the server does. */
  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "other systems refuse a server on a bound port")
  void aChosenPortStaysReservedUntilItsServerListensAndIsFreeAfterTheClose() throws Exception {
    int port;
    try (ListenAddresses taken =
        ListenAddresses.take(
            "test", List.of(new Endpoint(false, "127.0.0.1", Endpoint.ANY_PORT)))) {
      port = taken.urls().getFirst().port();
      // The server listens only after the acceptor has had a turn, so this holds it back.
      CompletableFuture<Void> mayListen = new CompletableFuture<>();
      ((VertxInternal) vertx).acceptorEventLoopGroup().execute(mayListen::join);
      HttpServer server = vertx.createHttpServer().requestHandler(request -> {});
      Future<HttpServer> listening =
          ListenAddresses.listen(vertx, server, "127.0.0.1", port, "test", "choose another");
      try {
        never("another program gets the port", Duration.ofMillis(200), () -> canBind(port));
      } finally {
        mayListen.complete(null);
      }

      assertThat(await(listening).actualPort()).isEqualTo(port);
      await(server.close());
    }

    until("the port is free", () -> canBind(port));
  }

  private static boolean canBind(int port) {
    try (Socket other = new Socket()) {
      other.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException taken) {
      return false;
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
