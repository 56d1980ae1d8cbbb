package io.balsa.watchdog;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs periodic checks and timeouts on a dedicated daemon thread, so that they still work when an
 * event loop has died or the heap is full.
 *
 * <p>All members and clients share the thread. It runs each check at least once a second, and exits
 * when the last check is removed. It survives any error, and allocates no memory itself. This class
 * is thread-safe.
 */
public final class Watchdog {
  /** The longest time between two runs of a check. */
  public static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long ROUND_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long PAUSE_NANOS = 2 * ROUND_NANOS;

  private static volatile Check[] checks = {};
  private static Thread thread; // Null while there is no check.
  private static long lastReadNanos = System.nanoTime();
  private static long awakeNanos;

  /**
   * A periodic task, which must not block. If it throws, for example because the heap is full, it
   * runs again in the next round.
   */
  public interface Check {
    /** Runs the check, and returns the maximum delay until its next run, in nanoseconds. */
    long check();
  }

  private Watchdog() {}

  /** Runs a check until it is removed. */
  public static synchronized void add(Check check) {
    Check[] more = Arrays.copyOf(checks, checks.length + 1);
    more[checks.length] = check;
    if (thread == null) {
      Thread created = new Thread(null, Watchdog::run, "balsa-watchdog", 0, false);
      created.setDaemon(true);
      created.setContextClassLoader(Watchdog.class.getClassLoader());
      created.start();
      thread = created;
    }
    checks = more;
  }

  /** Removes a check, which may still run one more time. */
  public static synchronized void remove(Check check) {
    checks = Arrays.stream(checks).filter(other -> !other.equals(check)).toArray(Check[]::new);
    if (checks.length == 0) {
      wake();
    }
  }

  /**
   * Runs an action after a delay, as measured by {@link #awakeNanos}. Removing the returned check
   * cancels the action.
   */
  public static Check after(long millis, Runnable action) {
    long due = awakeNanos() + TimeUnit.MILLISECONDS.toNanos(millis);
    Check timer =
        new Check() {
          @Override
          public long check() {
            long left = due - awakeNanos();
            if (left > 0) {
              return left;
            }
            action.run();
            remove(this);
            return ROUND_NANOS;
          }
        };
    add(timer);
    wake();
    return timer;
  }

  /** Runs all checks soon. */
  public static synchronized void wake() {
    LockSupport.unpark(thread);
  }

  /**
   * Returns a monotonic time that leaves out long process pauses, during which no thread could make
   * progress.
   */
  public static synchronized long awakeNanos() {
    long now = System.nanoTime();
    awakeNanos += Math.min(now - lastReadNanos, PAUSE_NANOS);
    lastReadNanos = now;
    return awakeNanos;
  }

  private static synchronized Check[] next() {
    if (checks.length == 0) {
      thread = null;
      return null;
    }
    awakeNanos();
    return checks;
  }

  private static void run() {
    for (Check[] all = next(); all != null; all = next()) {
      long nanos = ROUND_NANOS;
      HeapMonitor.poll();
      for (Check check : all) {
        try {
          nanos = Math.min(nanos, check.check());
        } catch (Throwable e) {
          // The next round repeats the check. Do not log, because logging needs memory too.
        }
      }
      Thread.interrupted(); // Clear the flag, or parkNanos would always return at once.
      LockSupport.parkNanos(Math.max(ROUND_NANOS_MIN, nanos));
    }
  }
}
