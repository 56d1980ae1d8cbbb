package io.balsa.client.job;

import io.balsa.client.RefusedException;

/**
 * Computes the times at which a periodic job becomes due. Each such time starts a period, which
 * lasts until the next time. {@link Periods} implements fixed intervals, and {@link Calendar}
 * implements schedules such as "daily at 03:00".
 */
sealed interface Timetable permits Periods, Calendar, Timetable.Lenient {
  /** Stands for "no further period". The value is the last millisecond of the year 9999. */
  long NEVER = 253_402_300_799_999L;

  /**
   * The most periods that are counted one by one, which bounds the time spent on the event loop.
   */
  int STEPS_MAX = 10_000;

  /** Returns the start of the first period after the given time, or {@link #NEVER}. */
  long next(long millis);

  /**
   * Treats a calendar's failure as the end of the schedule, so that the last period before the
   * failure still gets its run.
   */
  record Lenient(Timetable timetable) implements Timetable {
    @Override
    public long next(long millis) {
      try {
        return timetable.next(millis);
      } catch (RefusedException reportedByTheNextStep) {
        return NEVER;
      }
    }
  }

  /**
   * Returns the periods that start between {@code first} and {@code until}, both inclusive. {@code
   * first} must be the start of a period. Beyond {@link #STEPS_MAX} periods, the count is
   * extrapolated.
   */
  default PeriodRange periodsBetween(long first, long until) {
    if (first > until) {
      return PeriodRange.NONE;
    }
    long last = first;
    for (int count = 1; count <= STEPS_MAX; count++) {
      long next = next(last);
      if (next > until) {
        return new PeriodRange(count, first, last);
      }
      last = next;
    }
    double meanMillis = (double) (last - first) / STEPS_MAX;
    last = latest(last, until);
    return new PeriodRange(1 + Math.round((last - first) / meanMillis), first, last);
  }

  private long latest(long start, long until) {
    long low = start;
    long high = until; // Invariant: no period starts in (high, until].
    while (low < high) {
      long middle = low + (high - low) / 2;
      long next = next(middle);
      if (next <= until) {
        low = next;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
