package io.balsa.client.job;

import io.balsa.client.JobAttempt;
import java.time.Duration;

/**
 * The time interval for which a periodic job has begun a run, such as 03:00 today to 03:00 tomorrow
 * for a daily job.
 *
 * <p>The job's schedule may change after the run. If the daily job moves from 03:00 to 04:00, it
 * should not run again an hour later. This record therefore keeps the start and end that the
 * interval had under the old schedule. From them it computes the first run under the new schedule,
 * here 04:00 tomorrow.
 *
 * @param end equal to the start if the end is unknown
 */
record Period(long start, long end) {
  private static final long DAYLIGHT_SAVING_MILLIS = Duration.ofHours(1).toMillis();

  static Period of(JobAttempt attempt) {
    long start = attempt.periodStartMillis();
    return new Period(
        start, attempt.periodEndMillis() == Timetable.NEVER ? start : attempt.periodEndMillis());
  }

  /**
   * Returns the calendar's first time that starts a new period. If a daily job has run at 03:00 and
   * moves to 04:00, that is 04:00 tomorrow. If it moves to 02:00, that is 02:00 tomorrow.
   */
  long successor(Timetable calendar) {
    long first = calendar.next(start);
    return isSamePeriodDelayed(calendar, first) ? calendar.next(first) : first;
  }

  private boolean isSamePeriodDelayed(Timetable calendar, long time) {
    long half = (end - start) / 2;
    long delay = time - start;
    if (delay > half) {
      return false;
    }
    long endDelay = calendar.next(time) - end;
    if (endDelay > 0) {
      return endDelay <= half;
    }
    // Daylight saving can undo the delay within the period, as from Europe/London to UTC in
    // October.
    // Unlike a time that was added to the calendar, the delayed time is then the nearest to the
    // start.
    return -endDelay <= Math.min(DAYLIGHT_SAVING_MILLIS, half / 2)
        && calendar.next(start - delay) == time;
  }

  /**
   * Returns the start of the first later period that counts as missed if no run succeeds for it.
   * Scheduled times before the end of this period are covered by it, and do not count. The
   * exception is a calendar time whose own period lies mostly beyond that end.
   */
  long firstUncovered(Timetable timetable) {
    if (timetable instanceof Periods) {
      return timetable.next(Math.max(start, end - 1));
    }
    long first = successor(timetable);
    if (first >= end) {
      return first;
    }
    long lastInside = timetable.periodsBetween(first, end - 1).last();
    long firstOutside = timetable.next(lastInside);
    return firstOutside - end > end - lastInside ? lastInside : firstOutside;
  }
}
