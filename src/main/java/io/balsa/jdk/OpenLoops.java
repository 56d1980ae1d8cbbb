package io.balsa.jdk;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the members and clients of this class loader. Their threads end a moment after their
 * close, and a servlet container looks for leftover threads at once. Any thread.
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

  /** If none is open, waits briefly for Balsa's threads, in {@code balsa-shaded} also Vert.x's. */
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
