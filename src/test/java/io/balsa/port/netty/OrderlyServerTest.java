package io.balsa.port.netty;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Await;
import io.balsa.kit.LogLines;
import io.balsa.kit.RawHttp;
import io.balsa.kit.TempVertx;
import io.netty.channel.Channel;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class OrderlyServerTest {
  @TempVertx private Vertx vertx;

  @Test
  void aConnectionThatIsBeingAcceptedDuringACloseStillGetsAnEventLoop() {
    CompletableFuture<Channel> accepting = new CompletableFuture<>();
    CompletableFuture<Boolean> mayStay = new CompletableFuture<>();
    HttpServer server =
        AcceptedConnections.server(
                vertx,
                new HttpServerOptions(),
                channel -> accepting.complete(channel) && mayStay.join())
            .requestHandler(request -> request.response().end());
    Context context = vertx.getOrCreateContext();
    int port = await(server.listen(0, "127.0.0.1")).actualPort();

    try (LogLines netty = LogLines.warningsOf("io.netty.bootstrap");
        RawHttp client = new RawHttp(port)) {
      Await.until(accepting::isDone);
      Future<Void> closed = server.close();
      await(Future.future(begun -> context.runOnContext(none -> begun.complete())));
      mayStay.complete(true);
      await(closed);

      assertThat(client.isClosedByServer()).isTrue();
      assertThat(netty.find("WARN")).isEmpty();
    } finally {
      mayStay.complete(false);
    }
  }
}
