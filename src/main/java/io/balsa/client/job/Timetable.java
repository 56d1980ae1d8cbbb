package io.balsa.client.job;

import io.balsa.client.RefusedException;

/** The times at which a job's periods start. Each period lasts until the next one starts. */
sealed interface Timetable permits Periods, Calendar, Timetable.Lenient {
  /** The end of a period that no other follows: the last millisecond of the year 9999. */
  long NEVER = 253_402_300_799_999L;

  /** Bounds the time that one question takes on the event loop. */
  int STEPS_MAX = 10_000;

  /** The first start after this time, or {@link #NEVER}. */
  long next(long millis);

  /** Ends where a calendar fails, so that the last time before the failure still gets its run. */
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
   * The periods that start from {@code first}, which is a start, up to and including {@code until}.
   * Beyond {@link #STEPS_MAX}, their number is extrapolated.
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
    long high = until; // No start after it is in range.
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
