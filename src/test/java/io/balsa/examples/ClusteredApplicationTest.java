package io.balsa.examples;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.clustering.BalsaClusterManager;
import io.balsa.kit.Http;
import io.balsa.kit.Ports;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.ext.auth.User;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.handler.BasicAuthHandler;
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
    router
        .get("/login")
        .handler(
            BasicAuthHandler.create(credentials -> Future.succeededFuture(User.fromName("ada"))))
        .handler(call -> call.end(call.session().id()));
    router.get("/user").handler(call -> call.end(call.user().subject()));
    String url =
        "http://127.0.0.1:"
            + await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1"))
                .actualPort();

    assertThat(Http.send("GET", url + "/ready", "").statusCode()).isEqualTo(200);
    String session = Http.send("GET", url + "/login", "", "Authorization", "Basic YTpi").body();

    String key = "/v1/kv/balsa/vertx/shop/maps/vertx-web.sessions/string:" + session;
    until(
        "the session is stored", () -> Http.send("GET", urls.get(0) + key, "").statusCode() == 200);
    assertThat(Http.send("GET", url + "/user", "", "Cookie", "vertx-web.session=" + session).body())
        .isEqualTo("ada");
  }
}
