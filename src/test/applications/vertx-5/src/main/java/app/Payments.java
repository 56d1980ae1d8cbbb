package app;

import io.vertx.core.Future;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;

/**
 * Records payments. This consumer needs no Balsa class, because it uses only the event bus.
 *
 * <p>It is not a child verticle of the shop, because Vert.x would undeploy a child while the shop's
 * open requests still need it.
 */
final class Payments {
  /** Takes the ID of an order, and replies when its payment is stored. */
  static final String ADDRESS = "shop.payments";

  private Payments() {}

  /** Registers the consumer, which ends with the calling verticle. */
  static Future<Void> listen(EventBus bus) {
    return bus.<String>consumer(ADDRESS, payment -> store(bus, payment)).completion();
  }

  private static void store(EventBus bus, Message<String> payment) {
    JsonObject put = new JsonObject().put("key", "payments/" + payment.body()).put("value", "paid");
    bus.request("balsa.kv", put, new DeliveryOptions().addHeader("op", "put"))
        .onSuccess(reply -> payment.reply(reply.body()))
        .onFailure(failure -> payment.fail(503, failure.getMessage()));
  }
}
