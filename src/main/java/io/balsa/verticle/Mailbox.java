package io.balsa.verticle;

import io.balsa.bus.Addresses;
import io.balsa.bus.QuietConsumer;
import io.balsa.watchdog.HeapMonitor;
import io.balsa.watchdog.Watchdog;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.MessageConsumer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * Sends messages to one of a member's internal verticles over the event bus, and detects when a
 * message is lost.
 *
 * <p>When the heap is exhausted, the event bus may drop a message or stop delivering, without
 * calling any exception handler. A member cannot work correctly if it misses a message. The mailbox
 * therefore tracks the messages in flight. A message counts as lost if both of these are true:
 *
 * <ul>
 *   <li>It was overtaken: a later message has arrived, or the receiver has run several later event
 *       loop tasks.
 *   <li>The heap ran short while the message was in flight.
 * </ul>
 *
 * <p>Being overtaken is no proof by itself, because the application may have an event bus
 * interceptor that delays messages. The mailbox delivers none of the messages that follow a lost
 * one.
 *
 * <p>This class is thread-safe.
 */
final class Mailbox {
  private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);
  // Probe several times, because a delivery may take several tasks on the consumer's context.
  private static final int PROBES_MAX = 4;

  private record Sent(Object input, int shortages) {}

  private final String address;
  // The event bus holds these messages too, so the queue retains no extra data.
  private final Queue<Sent> inFlight = new ConcurrentLinkedQueue<>();
  private volatile Context consumer; // Null until it is registered.
  private volatile boolean isProbing;
  private volatile boolean hasGap;
  private volatile boolean isClosed;
  private Sent suspect; // Only the watchdog thread uses this field and the next two.
  private int probes;
  private long probeNanos;

  Mailbox(String address) {
    this.address = address;
  }

  /** Sends a message. The lock keeps the event bus and the queue in the same order. */
  synchronized void send(Vertx vertx, Object input) {
    if (!isClosed) {
      if (consumer != null) {
        inFlight.add(new Sent(input, HeapMonitor.shortages()));
      }
      Addresses.send(vertx, address, input);
    }
  }

  /**
   * Registers the consumer on the calling context. It also receives messages that are sent to the
   * address without this mailbox.
   */
  synchronized <T> MessageConsumer<T> consume(Vertx vertx, Handler<T> handler) {
    consumer = vertx.getOrCreateContext();
    return QuietConsumer.<T>of(
        vertx,
        address,
        input -> {
          if (!hasGap && !isClosed && isInOrder(input)) {
            handler.handle(input);
          }
        });
  }

  @SuppressWarnings("ReferenceEquality") // Equal inputs are different messages.
  private boolean isInOrder(Object input) {
    Sent next = inFlight.peek();
    if (next != null && (next.input() == input || isInFlight(input))) {
      hasGap = next.input() != input && HeapMonitor.poll() != next.shortages();
      while (inFlight.remove().input() != input) {}
    }
    return !hasGap;
  }

  @SuppressWarnings("ReferenceEquality") // Equal inputs are different messages.
  private boolean isInFlight(Object input) {
    for (Sent sent : inFlight) {
      if (sent.input() == input) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether a message was lost. The watchdog thread must call this repeatedly. A consumer that is
   * merely stalled runs no probe task either, so a stall is not mistaken for a loss.
   */
  @SuppressWarnings("ReferenceEquality") // Equal inputs are different messages.
  boolean hasLostMessage() {
    Sent oldest = inFlight.peek();
    if (oldest != suspect) {
      suspect = oldest;
      probes = 0;
    }
    if (oldest == null || oldest.shortages() == HeapMonitor.shortages() || isProbing) {
      return hasGap;
    }
    if (probes == 0 || Watchdog.awakeNanos() - probeNanos > PROBE_NANOS) {
      if (probes == PROBES_MAX) {
        return true;
      }
      probe();
    }
    return hasGap;
  }

  private void probe() {
    boolean isSent = false;
    try {
      isProbing = true;
      consumer.runOnContext(none -> isProbing = false);
      isSent = true;
    } finally {
      if (!isSent) { // The heap is still full.
        isProbing = false;
      }
    }
    probes++;
    probeNanos = Watchdog.awakeNanos();
  }

  /** Stops sending and delivering messages. */
  void close() {
    isClosed = true;
  }
}
