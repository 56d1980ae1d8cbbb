package io.balsa.shedlock;

import io.balsa.jdk.BalsaStore;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the ShedLock locks that are being acquired, or whose tasks are still running. A task
 * cannot unlock once its {@link BalsaStore} is closed, so a shutdown first waits for these locks.
 *
 * <p>The shutdown code cannot ask the {@link BalsaLockProvider} for its locks, because the
 * application may have hidden the provider in a wrapper. Instead, a static map holds one instance
 * of this class for each store. All providers that use the store share that instance. This class is
 * thread-safe.
 */
final class OpenLocks {
  private static final Map<BalsaStore, OpenLocks> BY_STORE =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** One acquisition or extension. It must not refer to the store, which is a weak key. */
  record OpenLock(String name, long expiryNanos) {
    Duration remaining() {
      return Duration.ofNanos(expiryNanos - System.nanoTime());
    }
  }

  private final long originNanos = System.nanoTime();
  // The locks are sorted by expiry, so that finding the expired ones does not visit the others.
  private final NavigableSet<OpenLock> locks =
      new TreeSet<>(
          Comparator.comparingLong((OpenLock lock) -> lock.expiryNanos() - originNanos)
              .thenComparing(OpenLock::name));

  static OpenLocks of(BalsaStore store) {
    return BY_STORE.computeIfAbsent(store, any -> new OpenLocks());
  }

  synchronized void add(OpenLock lock) {
    removeExpired(); // Some programs never unlock.
    locks.add(lock);
  }

  synchronized void remove(OpenLock lock) {
    locks.remove(lock);
    notifyAll();
  }

  /**
   * Waits until no lock is open, the time limit passes or the thread is interrupted. Returns the
   * locks that are still open.
   */
  synchronized List<OpenLock> awaitNone(Duration limit) {
    long start = System.nanoTime();
    long limitNanos = TimeUnit.NANOSECONDS.convert(limit);
    removeExpired();
    try {
      while (!locks.isEmpty() && System.nanoTime() - start < limitNanos) {
        long leftNanos = limitNanos - (System.nanoTime() - start);
        long lastExpiryNanos = locks.last().remaining().toNanos(); // An expiry notifies nobody.
        TimeUnit.NANOSECONDS.timedWait(this, Math.min(leftNanos, lastExpiryNanos));
        removeExpired();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return List.copyOf(locks);
  }

  private void removeExpired() {
    while (!locks.isEmpty() && locks.first().remaining().isNegative()) {
      locks.pollFirst();
    }
  }
}
