package app;

import io.balsa.Balsa;
import io.balsa.BalsaVerticle;
import io.balsa.micrometer.BalsaMetrics;
import io.balsa.rxjava3.client.BalsaClient;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Single;
import io.reactivex.rxjava3.disposables.Disposable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.healthchecks.Status;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.healthchecks.HealthCheckHandler;
import io.vertx.rxjava3.core.Vertx;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One instance of the shop: a Balsa member, a web server, a daily report, and {@link Billing}. */
public final class Shop extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(Shop.class);

  private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private Balsa member;
  private Orders orders;
  private BalsaMetrics metrics;
  private HttpServer server;
  private boolean wasReady;
  private long visits;

  @Override
  public Future<?> start() {
    BalsaVerticle balsa = new BalsaVerticle();
    JsonObject settings = config().getJsonObject("balsa", new JsonObject());
    return vertx.deployVerticle(balsa, new DeploymentOptions().setConfig(settings))
        .compose(id -> serve(balsa.member()));
  }

  private Future<?> serve(Balsa member) {
    this.member = member;
    // System.exit waits for Vert.x to close, so it would hang on an event loop.
    member.ended().onComplete(ended -> new Thread(() -> System.exit(1)).start());

    BalsaClient balsa = BalsaClient.newInstance(member.client());
    orders = new Orders(Vertx.newInstance(vertx), balsa);
    balsa.job("report", Duration.ofDays(1).toMillis())
        .schedule(run -> orders.report(run, order -> System.out.println(order.keyText())));

    metrics = BalsaMetrics.of(member);
    metrics.bindTo(registry);

    // The idle timeout ends an export whose reader has stalled, and so frees the export's lock.
    server = vertx.createHttpServer(new HttpServerOptions().setIdleTimeout(60)).requestHandler(router());
    return deployBilling()
        .compose(id -> Payments.listen(vertx.eventBus()))
        .compose(none -> server.listen(config().getInteger("port", 8080), config().getString("host", "127.0.0.1")));
  }

  private Future<String> deployBilling() {
    DeploymentOptions options = new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD);
    return vertx.deployVerticle(new Billing(member.client()), options.setConfig(config()));
  }

  /** Finishes the open requests, and adds this instance's visits to the cluster's counter. */
  @Override
  public Future<?> stop() {
    metrics.close();
    return server.shutdown(Duration.ofSeconds(10))
        .compose(closed -> member.client().counter("visits").add(visits));
  }

  int port() {
    return server.actualPort();
  }

  private Router router() {
    Router router = Router.router(vertx);
    router.route().handler(Shop::log);
    router.get("/").handler(this::welcome);
    router.put("/orders/:id/:item").handler(this::place);
    router.get("/orders").handler(this::export);
    router.put("/payments/:id").respond(request ->
        vertx.eventBus().request(Payments.ADDRESS, request.pathParam("id")).map(reply -> reply.body()));
    router.get("/ready").handler(HealthCheckHandler.create(vertx).register("balsa", this::checkReady));
    router.get("/metrics").handler(request -> request.response().putHeader("Content-Type", "text/plain").end(registry.scrape()));
    return router;
  }

  private static void log(RoutingContext request) {
    LOG.debug("accepted {} {}", request.request().method(), request.request().path());
    request.next();
  }

  private void welcome(RoutingContext request) {
    visits++;
    request.end("welcome\n");
  }

  private void place(RoutingContext request) {
    respond(request, orders.place(request.pathParam("id"), request.pathParam("item")));
  }

  private void export(RoutingContext request) {
    HttpServerResponse response = request.response().setChunked(true);
    Single<Long> exported = orders.export(order -> Completable.fromCompletionStage(
        response.write(order.keyText() + " " + order.text() + "\n").toCompletionStage()));
    respond(request, exported.ignoreElement());
  }

  /** Ends the response when the work has ended. If the caller hangs up first, disposes the work. */
  private static void respond(RoutingContext request, Completable work) {
    Disposable running = work.subscribe(request::end, request::fail);
    request.addEndHandler(ended -> running.dispose());
  }

  /** Stays ready without a quorum, so that a platform keeps the surviving instances. */
  private void checkReady(Promise<Status> check) {
    member.client().admin().status()
        .map(status -> wasReady |= status.notReadyReasons().isEmpty())
        .map(isReady -> isReady ? Status.OK() : Status.KO())
        .onComplete(check);
  }
}
