package io.balsa.bus;

import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.impl.MessageConsumerImpl;

/**
 * Creates event bus consumers that drop late messages without logging a warning.
 *
 * <p>A member's verticles stop one after the other, so an internal message can arrive just as its
 * consumer is unregistered. That is harmless, but an ordinary Vert.x consumer would log it.
 */
public final class QuietConsumer {
  private QuietConsumer() {}

  /**
   * Registers a local consumer of message bodies. Do not pause it: messages that overflow its
   * buffer would also be dropped silently.
   */
  public static <T> MessageConsumer<T> of(Vertx vertx, String address, Handler<T> handler) {
    MessageConsumer<T> consumer =
        vertx.eventBus().localConsumer(address, message -> handler.handle(message.body()));
    if (consumer instanceof MessageConsumerImpl<T> known) {
      known.discardHandler(late -> {});
    }
    return consumer;
  }
}
