package app;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.client.JobRun;
import io.balsa.client.KeyValue;
import io.balsa.client.Operation;
import io.balsa.client.Scope;
import io.balsa.client.Txn;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.Duration;
import java.util.concurrent.TimeoutException;

/** Numbers the shop's invoices without gaps. Deploy this verticle on virtual threads. */
final class Billing extends VerticleBase {
  private final BalsaClient balsa;
  private HttpServer server;

  Billing(BalsaClient balsa) {
    this.balsa = balsa;
  }

  @Override
  public Future<?> start() {
    balsa.election("billing").whileLeading(Buffer.buffer(), this::showProgress);
    balsa.job("closing", Duration.ofDays(1).toMillis()).schedule(this::closeTheDay);

    Router router = Router.router(vertx);
    router.put("/invoices/:order").handler(this::invoice);
    server = vertx.createHttpServer().requestHandler(router);
    return server.listen(config().getInteger("billingPort", 8090), config().getString("host", "127.0.0.1"));
  }

  @Override
  public Future<?> stop() {
    return server.shutdown(Duration.ofSeconds(10));
  }

  private void invoice(RoutingContext request) {
    try {
      String order = request.pathParam("order");
      request.end(balsa.withLock("invoices", lock -> number(order, lock)).await(3, SECONDS));
    } catch (TimeoutException e) {
      request.response().setStatusCode(503).end();
    }
  }

  private Future<String> number(String order, BalsaLock lock) {
    KeyValue earlier = balsa.get("invoices/" + order).await();
    if (earlier != null) {
      return Future.succeededFuture(earlier.text());
    }
    Buffer next = Buffer.buffer(Long.toString(lastNumber() + 1));
    Txn write = new Txn().when(lock.held())
        .then(Operation.put("invoices/" + order, next))
        .then(Operation.put("last-invoice", next));
    return balsa.txn(write).await().succeeded()
        ? Future.succeededFuture(next.toString())
        : Future.failedFuture("the lock was lost");
  }

  private long lastNumber() {
    KeyValue last = balsa.get("last-invoice").await();
    return last == null ? 0 : Long.parseLong(last.text());
  }

  private Future<Void> showProgress(Scope scope) {
    while (!scope.isCancelled()) {
      System.out.println("invoices so far: " + lastNumber());
      Future.any(vertx.timer(1, MINUTES), scope.cancelled()).await();
    }
    return Future.succeededFuture();
  }

  private Future<Void> closeTheDay(JobRun run) {
    balsa.put("closings/" + run.periodStartMillis(), Long.toString(lastNumber())).await();
    return Future.succeededFuture();
  }
}
