package app;

import io.balsa.Balsa;
import io.balsa.BalsaVerticle;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import java.time.Duration;

/** The smallest service with its own member. {@link Shop} is a larger service of the same shape. */
public class App extends VerticleBase {
  private HttpServer server;

  @Override
  public Future<?> start() {
    BalsaVerticle balsa = new BalsaVerticle();
    JsonObject settings = config().getJsonObject("balsa", new JsonObject());
    return vertx.deployVerticle(balsa, new DeploymentOptions().setConfig(settings))
        .compose(id -> serve(balsa.member()));
  }

  private Future<?> serve(Balsa member) {
    // System.exit waits for Vert.x to close, so it would hang on an event loop.
    member.ended().onComplete(ended -> new Thread(() -> System.exit(1)).start());

    Router router = Router.router(vertx);
    router.post("/visits").respond(request -> member.client().counter("visits").increment());
    server = vertx.createHttpServer().requestHandler(router);
    return server.listen(config().getInteger("port", 8080), "127.0.0.1");
  }

  @Override
  public Future<?> stop() {
    return server.shutdown(Duration.ofSeconds(10));
  }
}
