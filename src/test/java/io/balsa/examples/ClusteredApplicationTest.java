package io.balsa.examples;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.clustering.BalsaClusterManager;
import io.balsa.kit.Http;
import io.balsa.kit.Ports;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.ext.web.Router;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusteredApplicationTest {
  private final List<Vertx> nodes = new ArrayList<>();

  @AfterEach
  void close() {
    Collections.reverse(nodes);
    nodes.forEach(node -> await(node.close()));
  }

  @Test
  void aClientKeepsItsSessionsInTheMemberOfAnotherNode(@TempDir Path directory) {
    VertxOptions options = new VertxOptions();
    options.getEventBusOptions().setHost("127.0.0.1");
    List<String> urls = List.of(Ports.freeUrl());
    nodes.add(
        await(
            ClusteredApplication.startAsMember(
                options, TestMember.small(directory).setListenClientUrls(urls))));
    BalsaClusterManager manager = ClusteredApplication.client(urls);
    Vertx vertx = await(ClusteredApplication.start(options, manager));
    nodes.add(vertx);
    Router router = ClusteredApplication.router(vertx, manager);
    router.get("/").handler(call -> call.end(call.session().put("cart", "tea").id()));
    String url =
        "http://127.0.0.1:"
            + await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1"))
                .actualPort();

    assertThat(Http.send("GET", url + "/ready", "").statusCode()).isEqualTo(200);
    String key =
        "/v1/kv/balsa/vertx/shop/maps/vertx-web.sessions/string:"
            + Http.send("GET", url + "/", "").body();

    until(
        "the session is stored",
        () -> Http.send("GET", urls.get(0) + key, "").body().endsWith("tea"));
  }
}
