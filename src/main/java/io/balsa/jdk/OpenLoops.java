package io.balsa.jdk;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the open members and clients in this class loader, so that closing the last of them can
 * wait for Balsa's threads to exit. The threads end a moment after the close, and a servlet
 * container that checks at once would report them as leaked. This class is thread-safe.
 */
final class OpenLoops {
  private static final long END_MILLIS_MAX = 250;
  private static final AtomicInteger COUNT = new AtomicInteger();

  private OpenLoops() {}

  static void add() {
    COUNT.incrementAndGet();
  }

  static void remove() {
    COUNT.decrementAndGet();
  }

  /**
   * Waits briefly for Balsa's threads to exit, if no member or client is open. In {@code
   * balsa-shaded}, this includes the Vert.x threads.
   */
  static void awaitThreads() {
    if (COUNT.get() > 0) {
      return;
    }
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(END_MILLIS_MAX);
    try {
      for (Thread thread : Thread.getAllStackTraces().keySet()) {
        if (thread.getName().startsWith("balsa") && !thread.equals(Thread.currentThread())) {
          TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
