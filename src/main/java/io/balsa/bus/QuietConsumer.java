package io.balsa.bus;

import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.impl.MessageConsumerImpl;

/**
 * Creates the consumers for a member's internal messages. Its verticles stop one after the other,
 * so a message can arrive just as its consumer is unregistered. That is harmless, but Vert.x would
 * log a warning.
 */
public final class QuietConsumer {
  // False on the module path, where the warning is not worth another --add-exports.
  private static final boolean IS_EXPORTED =
      Vertx.class
          .getModule()
          .isExported("io.vertx.core.eventbus.impl", QuietConsumer.class.getModule());

  private QuietConsumer() {}

  /** A local consumer of message bodies. It must not be paused: an overflow would be silent too. */
  public static <T> MessageConsumer<T> of(Vertx vertx, String address, Handler<T> handler) {
    MessageConsumer<T> consumer =
        vertx.eventBus().localConsumer(address, message -> handler.handle(message.body()));
    if (IS_EXPORTED && consumer instanceof MessageConsumerImpl<T> known) {
      known.discardHandler(late -> {});
    }
    return consumer;
  }
}
