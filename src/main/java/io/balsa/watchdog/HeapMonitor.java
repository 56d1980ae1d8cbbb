package io.balsa.watchdog;

import java.lang.ref.SoftReference;

/**
 * Counts how often the heap may have been full, because Vert.x and Netty sometimes swallow an
 * {@code OutOfMemoryError} without a trace.
 *
 * <p>It watches a soft reference, which the JVM always clears before it throws that error. The JVM
 * may also clear the reference at other times, so a counted shortage does not prove that anything
 * failed. This class is thread-safe.
 */
public final class HeapMonitor {
  private static SoftReference<Object> canary = new SoftReference<>(new Object());
  private static volatile int shortages;

  private HeapMonitor() {}

  /** Returns the count as of the last {@link #poll}, which the {@link Watchdog} calls regularly. */
  public static int shortages() {
    return shortages;
  }

  /** Checks for a new shortage, and returns the updated count. */
  public static synchronized int poll() {
    if (canary.get() == null) {
      shortages++;
      try {
        canary = new SoftReference<>(new Object());
      } catch (OutOfMemoryError e) {
        // The heap is still full, so the next poll counts another shortage.
      }
    }
    return shortages;
  }
}
