package io.balsa.teststore;

import io.balsa.client.core.Scheduler;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Timers on a {@link ManualClock}, which run only when they are asked to. Thread-safe. */
final class Timers {
  private record Timer(long dueMillis, long number, Runnable action) {}

  private final ManualClock clock;
  private final NavigableSet<Timer> timers =
      new TreeSet<>(Comparator.comparingLong(Timer::dueMillis).thenComparingLong(Timer::number));
  private long lastNumber;

  Timers(ManualClock clock) {
    this.clock = clock;
  }

  ManualClock clock() {
    return clock;
  }

  synchronized Scheduler.Pending after(long millis, Runnable action) {
    long now = clock.millis();
    long due = now + millis < now ? Long.MAX_VALUE : now + millis;
    Timer timer = new Timer(due, ++lastNumber, action);
    timers.add(timer);
    return () -> remove(timer);
  }

  private synchronized void remove(Timer timer) {
    timers.remove(timer);
  }

  /** Returns when the first timer is due, or {@link Long#MAX_VALUE} if there is none. */
  synchronized long nextMillis() {
    return timers.isEmpty() ? Long.MAX_VALUE : timers.first().dueMillis();
  }

  /** Runs the first timer if it is due, and returns whether it was. */
  synchronized boolean runNext() {
    boolean isDue = nextMillis() <= clock.millis();
    if (isDue) {
      timers.removeFirst().action().run();
    }
    return isDue;
  }

  synchronized void runAllDue() {
    boolean hasRun;
    do {
      hasRun = runNext();
    } while (hasRun);
  }
}
