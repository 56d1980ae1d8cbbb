package io.balsa.jdk;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The registration of a listener, which receives events until the subscription is closed, across
 * any outage of the cluster. The listener is called for one event at a time, in order, and may
 * block: a slow listener applies backpressure. An exception that it throws is logged, and the next
 * event is delivered.
 *
 * <p>The blocking {@link SharedValue#observe}, {@link SharedValues#observe} and {@link
 * BalsaStore#mirror} wait for their first deliveries, which run on Balsa's threads like all others.
 * The listener must therefore not wait for its caller, as it would in a static initializer or
 * behind the caller's monitor. If it stands still for 30 s, the call throws {@link
 * IllegalStateException}.
 *
 * <p>Opening a watch, a mirror or a typed value's observer normally fails without a quorum. On a
 * {@link BalsaMember} that is not temporary, it instead waits until the member has had a quorum
 * once since its start. {@link SharedValue#observe} also waits for a good value. An interrupt,
 * closing the store, and the JVM's exit end these waits with an exception. To limit them, call the
 * asynchronous variant, and use {@code orTimeout} or a timed {@code get} on its stage.
 */
public class Subscription implements AutoCloseable {
  private final Supplier<CompletionStage<Void>> ended;
  private final Runnable closer;

  Subscription(Delivery<?> delivery) {
    this.ended = delivery::ended;
    this.closer = delivery::close;
  }

  /** A subscription of an {@linkplain Loop#isIdle idle} loop, which has no stream. */
  Subscription(Loop idle) {
    CompletableFuture<Void> end = idle.idleEnd();
    this.ended = new Notice<>(end, idle.threads())::stage;
    this.closer = () -> end.complete(null);
  }

  /**
   * Returns a stage that completes after the last call of the listener: normally if this
   * subscription or its client was closed, and exceptionally if it cannot continue, as when a watch
   * falls behind a compaction. A {@link Mirror} reloads instead. A failure is also logged.
   */
  public CompletionStage<Void> ended() {
    return ended.get();
  }

  /** Stops the delivery without blocking. Does not wait for a listener call in progress. */
  @Override
  public void close() {
    closer.run();
  }

  Runnable releaser() {
    return closer;
  }
}
