package app;

import io.balsa.BalsaOptions;
import io.balsa.clustering.BalsaClusterManager;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.VertxBuilder;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.launcher.application.VertxApplication;
import io.vertx.launcher.application.VertxApplicationHooks;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;

/**
 * A clustered Vert.x application, whose instances share the partitions of the {@link Stock}. Any
 * instance accepts any command, such as {@code PUT /stock/tea/order-17/-2}. Start three instances,
 * each with one of the files in {@code conf}:
 *
 * <pre>
 * java -cp target/shop.jar app.Warehouse -conf conf/n1.json \
 *     -cluster -cluster-host 127.0.0.1 --startup-timeout-seconds 31536000
 * </pre>
 */
public final class Warehouse extends VerticleBase {
  private static final Duration COMMAND_LIMIT = Duration.ofSeconds(20);

  private final BalsaClusterManager manager;
  private Stock stock;
  private HttpServer server;

  private Warehouse(BalsaClusterManager manager) {
    this.manager = manager;
  }

  public static void main(String[] args) {
    new VertxApplication(args, new WithBalsa()).launch();
  }

  @Override
  public Future<?> start() {
    // System.exit waits for Vert.x to close, so it would hang on an event loop.
    manager.ended().onComplete(ended -> new Thread(() -> System.exit(1)).start());
    stock = new Stock(vertx, manager.client());
    stock.start();

    Router router = Router.router(vertx);
    router.put("/stock/:item/:id/:change").respond(this::change);
    router.get("/ready").handler(request -> request.response().setStatusCode(manager.isReady() ? 200 : 503).end());
    server = vertx.createHttpServer().requestHandler(router);
    return server.listen(config().getInteger("port", 8080), config().getString("host", "127.0.0.1"));
  }

  private Future<JsonObject> change(RoutingContext request) {
    JsonObject command = JsonObject.of(
        "id", request.pathParam("id"),
        "item", request.pathParam("item"),
        "change", Integer.parseInt(request.pathParam("change")));
    return stock.send(command, Instant.now().plus(COMMAND_LIMIT))
        .map(Message::body)
        .map(result -> JsonObject.of("result", result));
  }

  /** The partitions have moved by now, so the open requests get their results from other instances. */
  @Override
  public Future<?> stop() {
    return server.shutdown(COMMAND_LIMIT.plusSeconds(5));
  }

  /** Makes Vert.x's launcher use Balsa as its cluster manager. */
  private static final class WithBalsa implements VertxApplicationHooks {
    private BalsaClusterManager manager;

    @Override
    public JsonObject afterConfigParsed(JsonObject config) {
      manager = BalsaClusterManager.member(new BalsaOptions(config.getJsonObject("balsa")));
      return config;
    }

    @Override
    public VertxBuilder createVertxBuilder(VertxOptions options) {
      return Vertx.builder().with(options).withClusterManager(manager);
    }

    @Override
    public Supplier<? extends Deployable> verticleSupplier() {
      return () -> new Warehouse(manager);
    }
  }
}
