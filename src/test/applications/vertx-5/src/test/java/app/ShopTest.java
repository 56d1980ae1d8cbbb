package app;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.balsa.Balsa;
import io.balsa.BalsaOptions;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.http.HttpResponseExpectation;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import io.vertx.ext.web.client.WebClientOptions;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The shop has its own Vert.x instance, so that its customers outlive it. */
@ExtendWith(VertxExtension.class)
class ShopTest {
  private final Vertx instance = Vertx.vertx();
  private JsonObject settings;
  private WebClient web;

  @BeforeEach
  void deploy(Vertx vertx, @TempDir Path data) {
    settings = JsonObject.of("dataDir", data.toString(), "listenClientUrls", "none", "listenPeerUrls", "none");
    Shop shop = new Shop();
    instance.deployVerticle(shop, new DeploymentOptions().setConfig(JsonObject.of("port", 0, "billingPort", 0, "balsa", settings))).await();
    web = WebClient.create(vertx, new WebClientOptions().setDefaultHost("127.0.0.1").setDefaultPort(shop.port()));
  }

  @AfterEach
  void close() {
    instance.close().await();
  }

  @Test
  void exportsItsOrders() {
    web.put("/orders/17/tea").send().expecting(HttpResponseExpectation.SC_OK).await();

    assertEquals("orders/17 tea\n", web.get("/orders").send().await().bodyAsString());
  }

  @Test
  void finishesAPaymentAndCountsItsVisitsWhenVertxCloses(Vertx vertx) throws TimeoutException {
    web.get("/").send().expecting(HttpResponseExpectation.SC_OK).await();
    Promise<DeliveryContext<?>> heldBack = Promise.promise();
    instance.eventBus().addOutboundInterceptor(delivery -> {
      if (delivery.message().address().equals(Payments.ADDRESS)) {
        heldBack.complete(delivery);
      } else {
        delivery.next();
      }
    });
    Future<HttpResponse<Buffer>> payment = web.put("/payments/17").send();
    heldBack.future().await(30, SECONDS);

    Future<Void> closed = instance.close();
    awaitRefusal();
    heldBack.future().result().next();

    assertEquals(200, payment.await(30, SECONDS).statusCode());
    closed.await(60, SECONDS);
    Balsa restarted = Balsa.start(vertx, new BalsaOptions(settings)).await();
    assertEquals("paid", restarted.client().get("payments/17").await().text());
    assertEquals(1, restarted.client().counter("visits").get().await());
    restarted.stop().await();
  }

  /** Waits until the shop accepts no further request. */
  private void awaitRefusal() throws TimeoutException {
    long deadline = System.nanoTime() + SECONDS.toNanos(30);
    while (web.get("/ready").send().map(true).otherwise(false).await(30, SECONDS)) {
      assertTrue(System.nanoTime() < deadline, "the shop still accepts requests");
    }
  }
}
