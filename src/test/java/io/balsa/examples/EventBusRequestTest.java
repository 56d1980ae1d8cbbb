package io.balsa.examples;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A request without Balsa's client, as the page about the event bus shows it. */
class EventBusRequestTest {
  private final BlockingQueue<JsonObject> items = new LinkedBlockingQueue<>();

  @TempMember private TestMember member;

  @Test
  void readsKey() throws Exception {
    Vertx vertx = member.vertx();
    await(member.client().put("greeting", Buffer.buffer("hello")));

    vertx
        .eventBus()
        .<JsonObject>request(
            "balsa.kv",
            new JsonObject().put("key", "greeting"),
            new DeliveryOptions().addHeader("op", "get"))
        .onSuccess(reply -> items.add(reply.body().getJsonObject("item")));

    assertThat(items.poll(30, TimeUnit.SECONDS).getString("value")).isEqualTo("hello");
  }
}
