package io.balsa.examples;

import io.balsa.BalsaOptions;
import io.balsa.client.BalsaClientOptions;
import io.balsa.clustering.BalsaClusterManager;
import io.balsa.clustering.BalsaClusterOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.handler.SessionHandler;
import io.vertx.ext.web.sstore.ClusteredSessionStore;
import java.util.List;

/** The examples of {@code docs/cluster.md}. */
final class ClusteredApplication {
  private ClusteredApplication() {}

  static Future<Vertx> startAsMember(VertxOptions vertxOptions, BalsaOptions member) {
    ClusterManager manager = BalsaClusterManager.member(member);
    return Vertx.builder().with(vertxOptions).withClusterManager(manager).buildClustered();
  }

  static BalsaClusterManager client(List<String> clientUrls) {
    BalsaClusterManager manager =
        BalsaClusterManager.client(
            new BalsaClientOptions().setEndpoints(clientUrls),
            new BalsaClusterOptions()
                .setClusterName("shop")
                .allowClasses("com.example.shop.model.*"));
    return manager;
  }

  static Future<Vertx> start(VertxOptions vertxOptions, ClusterManager manager) {
    return Vertx.builder().with(vertxOptions).withClusterManager(manager).buildClustered();
  }

  static Router router(Vertx vertx, BalsaClusterManager manager) {
    Router router = Router.router(vertx);
    router
        .get("/ready")
        .handler(call -> call.response().setStatusCode(manager.isConnected() ? 200 : 503).end());
    router.route().handler(SessionHandler.create(ClusteredSessionStore.create(vertx)));
    return router;
  }
}
