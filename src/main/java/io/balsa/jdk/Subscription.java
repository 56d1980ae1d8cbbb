package io.balsa.jdk;

import java.util.concurrent.CompletionStage;

/**
 * A listener that receives events until it is closed. It is called for one event at a time, in
 * order, and may block: a slow listener applies backpressure. An exception that it throws is
 * logged, and the next event is delivered.
 */
public class Subscription implements AutoCloseable {
  private final Delivery<?> delivery;

  Subscription(Delivery<?> delivery) {
    this.delivery = delivery;
  }

  /**
   * Completes after the last call of the listener: normally if this subscription or its client was
   * closed, and exceptionally if it cannot continue. A failure is also logged.
   */
  public CompletionStage<Void> ended() {
    return delivery.ended();
  }

  /** Stops the delivery without blocking. A call of the listener that has begun is not awaited. */
  @Override
  public void close() {
    delivery.close();
  }

  Runnable releaser() {
    return delivery::close;
  }
}
