package io.balsa.client.link.bus;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what a client sends to a member that never responds. */
class EventBusLinkTest {
  private static final long TIMEOUT_MILLIS = 600_000;

  @TempVertx private Vertx vertx;
  private final List<Message<JsonObject>> received = new CopyOnWriteArrayList<>();

  @BeforeEach
  void listen() {
    vertx.eventBus().<JsonObject>localConsumer("balsa.kv", received::add);
  }

  private String senderOf(String key) {
    until("the member has " + key, () -> find(key).isPresent());
    return find(key).orElseThrow().headers().get("client");
  }

  private Optional<Message<JsonObject>> find(String key) {
    return received.stream().filter(each -> key.equals(each.body().getString("key"))).findFirst();
  }

  @Test
  void eachClientHasANameOfItsOwn() {
    BalsaClient first = BalsaClient.onEventBus(vertx, TIMEOUT_MILLIS);
    BalsaClient second = BalsaClient.onEventBus(vertx, TIMEOUT_MILLIS);

    first.put("a", "v");
    first.delete("b");
    second.put("c", "v");

    assertThat(senderOf("a")).isNotNull().isEqualTo(senderOf("b")).isNotEqualTo(senderOf("c"));
  }

  @Test
  void aSmallWritePassesTheLargeWritesThatWaitInTheClient() {
    BalsaClient client = BalsaClient.onEventBus(vertx, TIMEOUT_MILLIS);
    Buffer value = Buffer.buffer("v".repeat(1 << 20));
    for (int i = 0; i < 12; i++) {
      client.put("large", value);
    }

    client.delete("small");

    assertThat(senderOf("small")).isNotNull();
    assertThat(received).hasSize(9);
  }
}
