package io.balsa.bus;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.LogLines;
import io.balsa.kit.TempVertx;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.impl.MessageConsumerImpl;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class QuietConsumerTest {
  @TempVertx private Vertx vertx;

  @Test
  void aMessageThatArrivesAfterTheEndIsNotLogged() {
    try (LogLines log = LogLines.of(MessageConsumerImpl.class.getPackage())) {
      sendAndUnregister(() -> vertx.eventBus().localConsumer("plain", message -> {}));
      sendAndUnregister(() -> QuietConsumer.of(vertx, "quiet", body -> {}));

      assertThat(log.find("WARN", "Discarding")).singleElement().asString().endsWith("plain");
    }
  }

  private void sendAndUnregister(Supplier<MessageConsumer<String>> consumers) {
    Context context = vertx.getOrCreateContext();
    Promise<Void> delivered = Promise.promise();
    context.runOnContext(
        none -> {
          MessageConsumer<String> consumer = consumers.get();
          vertx.eventBus().send(consumer.address(), "late");
          consumer.unregister();
          context.runOnContext(later -> delivered.complete());
        });
    await(delivered.future());
  }
}
