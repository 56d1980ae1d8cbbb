package io.balsa.watchdog;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A clock that needs no event loop: one daemon thread for all members and clients, which runs their
 * checks once a second, and ends with the last of them. It survives any error, and allocates
 * nothing itself. Any thread.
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

  /** It must not block. If it throws, as it may while the heap is full, it just runs again. */
  public interface Check {
    /** Returns the nanoseconds after which it wants to run again, at the latest. */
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

  /** The check may still run once. */
  public static synchronized void remove(Check check) {
    checks = Arrays.stream(checks).filter(other -> !other.equals(check)).toArray(Check[]::new);
    if (checks.length == 0) {
      wake();
    }
  }

  /** Runs an action after so much {@linkplain #awakeNanos time}, unless the result is removed. */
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

  /** A clock that leaves out long pauses of the process, in which no thread could make progress. */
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
          // The next round repeats it. A log line would need memory too.
        }
      }
      Thread.interrupted(); // It would never park again.
      LockSupport.parkNanos(Math.max(ROUND_NANOS_MIN, nanos));
    }
  }
}
