package io.balsa.cli;

import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;

/** An HTTP server in the place of a member. */
final class StandIn {
  private StandIn() {}

  /** Starts one, which ends with its Vert.x, and returns its URL. */
  static String serve(Vertx vertx, Handler<HttpServerRequest> handler) {
    var listening = vertx.createHttpServer().requestHandler(handler).listen(0, "127.0.0.1");
    return "http://127.0.0.1:" + listening.await().actualPort();
  }
}
