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
 * The address of one of the engine's verticles. Without heap, the event bus may drop a message or
 * stop delivering, and tell no exception handler. The engine relies on each batch, so the mailbox
 * remembers those under way, and delivers nothing after a gap. Any thread.
 *
 * <p>A message is lost if later messages or tasks have overtaken it, and the heap was short while
 * it was under way. Without a shortage, an interceptor of the application has held it back.
 */
final class Mailbox {
  private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int PROBES_MAX = 4; // A delivery may take several turns of the context.

  private record Sent(Object input, int shortages) {}

  private final String address;
  private final Queue<Sent> inFlight = new ConcurrentLinkedQueue<>(); // The bus holds them too.
  private volatile Context consumer; // Null until it is registered.
  private volatile boolean isProbing;
  private volatile boolean hasGap;
  private volatile boolean isClosed;
  private Sent suspect; // This and the next two are the watchdog's.
  private int probes;
  private long probeNanos;

  Mailbox(String address) {
    this.address = address;
  }

  /** The lock keeps the bus and the queue in the same order. */
  synchronized void send(Vertx vertx, Object input) {
    if (!isClosed) {
      if (consumer != null) {
        inFlight.add(new Sent(input, HeapMonitor.shortages()));
      }
      Addresses.send(vertx, address, input);
    }
  }

  /** Registers its consumer on the calling context. It also gets what others send there. */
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

  @SuppressWarnings("ReferenceEquality") // As above.
  private boolean isInFlight(Object input) {
    for (Sent sent : inFlight) {
      if (sent.input() == input) {
        return true;
      }
    }
    return false;
  }

  /** Ask repeatedly, on the watchdog. A consumer that is merely stalled answers no probe. */
  @SuppressWarnings("ReferenceEquality") // As above.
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

  /** Neither sends nor delivers from now on. */
  void close() {
    isClosed = true;
  }
}
