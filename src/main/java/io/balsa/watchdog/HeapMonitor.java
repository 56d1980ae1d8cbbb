package io.balsa.watchdog;

import java.lang.ref.SoftReference;

/**
 * Counts the times when the heap may have been full. Vert.x and Netty swallow some errors without a
 * trace, but the JVM clears all soft references before it throws an {@code OutOfMemoryError}. It
 * may clear them at other times too, so a shortage alone proves no damage. Any thread.
 */
public final class HeapMonitor {
  private static SoftReference<Object> canary = new SoftReference<>(new Object());
  private static volatile int shortages;

  private HeapMonitor() {}

  /** As of the last {@link #poll}, which the {@link Watchdog} repeats. */
  public static int shortages() {
    return shortages;
  }

  /** The shortages until now. */
  public static synchronized int poll() {
    if (canary.get() == null) {
      shortages++;
      try {
        canary = new SoftReference<>(new Object());
      } catch (OutOfMemoryError e) {
        // The next look counts again.
      }
    }
    return shortages;
  }
}
