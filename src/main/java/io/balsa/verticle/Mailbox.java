package io.balsa.verticle;

import io.balsa.bus.Addresses;
import io.balsa.bus.Heap;
import io.balsa.bus.QuietConsumer;
import io.balsa.bus.Watchdog;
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
 */
final class Mailbox {
  private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final String address;
  private final int shortages = Heap.look();
  private final Queue<Object> underWay = new ConcurrentLinkedQueue<>(); // The bus holds them too.
  private volatile boolean isCounting;
  private volatile boolean isHandling;
  private volatile boolean hasGap;
  private volatile boolean isClosed;
  private Object oldest; // This and the next are the watchdog's.
  private long oldestSinceNanos;

  Mailbox(String address) {
    this.address = address;
  }

  /** The lock keeps the bus and the queue in the same order. */
  synchronized void send(Vertx vertx, Object input) {
    if (!isClosed) {
      if (isCounting) {
        underWay.add(input);
      }
      Addresses.send(vertx, address, input);
    }
  }

  /** Registers its consumer, which also gets what others send to the address. */
  synchronized <T> MessageConsumer<T> consume(Vertx vertx, Handler<T> handler) {
    isCounting = true;
    return QuietConsumer.<T>of(vertx, address, input -> deliver(input, handler));
  }

  private <T> void deliver(T input, Handler<T> handler) {
    isHandling = true;
    try {
      if (!hasGap && !isClosed && isInOrder(input)) {
        handler.handle(input);
      }
    } finally {
      isHandling = false;
    }
  }

  @SuppressWarnings("ReferenceEquality") // Equal inputs are different messages.
  private boolean isInOrder(Object input) {
    Object next = underWay.peek();
    if (next == input) {
      underWay.poll();
    } else if (next != null && isUnderWay(input)) {
      // Without a shortage, an interceptor of the application has held a message back.
      hasGap = Heap.look() != shortages;
      while (underWay.poll() != input) {}
    }
    return !hasGap;
  }

  @SuppressWarnings("ReferenceEquality") // As above.
  private boolean isUnderWay(Object input) {
    for (Object sent : underWay) {
      if (sent == input) {
        return true;
      }
    }
    return false;
  }

  /** Whether a message was lost, or is overdue, since the heap was full. On the watchdog. */
  @SuppressWarnings("ReferenceEquality") // As above.
  boolean hasLostMessage() {
    Object next = Heap.shortages() == shortages || isHandling ? null : underWay.peek();
    if (next == null || next != oldest) {
      oldest = next;
      oldestSinceNanos = Watchdog.awakeNanos();
    }
    return hasGap || Watchdog.awakeNanos() - oldestSinceNanos > STUCK_NANOS;
  }

  /** Neither sends nor delivers from now on. */
  void close() {
    isClosed = true;
  }
}
