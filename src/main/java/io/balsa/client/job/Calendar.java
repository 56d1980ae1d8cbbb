package io.balsa.client.job;

import io.balsa.client.core.ClientErrors;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Computes a job's start times from a calendar schedule, such as "daily at 03:00", in a time zone.
 * The application supplies the schedule as a function from a local time to the next scheduled local
 * time.
 *
 * <p>The function never sees a UTC offset, so this class handles daylight saving:
 *
 * <ul>
 *   <li>When the clocks jump from 02:00 to 03:00, there is no 02:30. A daily 02:30 job runs at
 *       03:00 instead. If it is also scheduled for 03:00, it runs only once.
 *   <li>When the clocks go back from 03:00 to 02:00, 02:30 occurs twice. A daily 02:30 job runs
 *       only the first time.
 *   <li>An hourly job at half past runs both times, so that it leaves no gap. A job counts as
 *       hourly if it is scheduled at least once in each hour of that day.
 * </ul>
 *
 * <p>A function that computes in a time zone itself, as cron-utils and Quartz do, takes a repeated
 * local time for its first occurrence. Asked about 02:45, it may correctly return the second 02:00.
 * This class then continues from the end of the repeated hour.
 */
record Calendar(UnaryOperator<LocalDateTime> function, ZoneId zone) implements Timetable {
  private static final LocalDateTime LAST = LocalDateTime.of(9999, 1, 1, 0, 0);
  private static final int HOURS = 24;
  private static final Duration OVERLAP_MAX = Duration.ofHours(3);

  static Calendar daily(LocalTime time, ZoneId zone) {
    LocalTime exact = time.truncatedTo(ChronoUnit.MILLIS);
    return new Calendar(
        after ->
            after.toLocalTime().isBefore(exact) ? after.with(exact) : after.plusDays(1).with(exact),
        zone);
  }

  @Override
  public long next(long millis) {
    if (millis >= NEVER) {
      return NEVER;
    }
    Instant now = Instant.ofEpochMilli(millis);
    LocalDateTime local = LocalDateTime.ofInstant(now, zone);
    ZoneOffsetTransition overlap = zone.getRules().getTransition(local);
    if (overlap == null) {
      return resolve(after(local));
    }
    boolean isFirstPass = now.isBefore(overlap.getInstant());
    LocalDateTime next = after(local);
    if (isFirstPass && next.isBefore(overlap.getDateTimeBefore())) {
      return resolve(next);
    }
    if (!isHourly(local)) {
      return resolve(
          next.isBefore(overlap.getDateTimeBefore()) ? from(overlap.getDateTimeBefore()) : next);
    }
    return millis(isFirstPass ? from(overlap.getDateTimeAfter()) : next, overlap.getOffsetAfter());
  }

  private boolean isHourly(LocalDateTime day) {
    return IntStream.range(0, HOURS)
        .mapToObj(hour -> day.truncatedTo(ChronoUnit.DAYS).withHour(hour))
        .allMatch(hour -> from(hour).isBefore(hour.plusHours(1)));
  }

  private long resolve(LocalDateTime local) {
    ZoneOffsetTransition change = zone.getRules().getTransition(local);
    return change != null && change.isGap()
        ? change.getInstant().toEpochMilli()
        : millis(local, zone.getRules().getOffset(local));
  }

  private static long millis(LocalDateTime local, ZoneOffset offset) {
    return local.isBefore(LAST) ? local.toInstant(offset).toEpochMilli() : NEVER;
  }

  private LocalDateTime from(LocalDateTime local) {
    return after(local.minus(1, ChronoUnit.MILLIS));
  }

  private LocalDateTime after(LocalDateTime local) {
    LocalDateTime next = apply(local);
    if (next.isAfter(local)) {
      return next;
    }
    if (!advances(local.plus(OVERLAP_MAX))) {
      throw ClientErrors.invalid(
          "calendar: found " + next + " after " + local + ", expected a later time or null");
    }
    LocalDateTime end = overlapEnd(local);
    LocalDateTime afterEnd = apply(end);
    boolean isDayScheduled = isSameDay(end, next) || isSameDay(end, afterEnd);
    return isDayScheduled && isScheduledOnLaterDay(end) ? end : afterEnd;
  }

  private boolean advances(LocalDateTime local) {
    return apply(local).isAfter(local);
  }

  /**
   * Finds the first time at which the function advances again. The rules of the job's zone cannot
   * tell, because the function may use another zone, such as the JVM's.
   */
  private LocalDateTime overlapEnd(LocalDateTime inside) {
    long low = 0; // Invariant: the function advances at high, and not at low.
    long high = OVERLAP_MAX.toMillis();
    while (high - low > 1) {
      long middle = (low + high) / 2;
      if (advances(inside.plus(middle, ChronoUnit.MILLIS))) {
        high = middle;
      } else {
        low = middle;
      }
    }
    return inside.plus(high, ChronoUnit.MILLIS);
  }

  /**
   * Returns whether the next day with scheduled times has this time of day. The function cannot be
   * asked about the very end of a repeated hour, because all times just before it lead back into
   * that hour. But a cron expression has the same times on each of its days.
   */
  private boolean isScheduledOnLaterDay(LocalDateTime time) {
    LocalDateTime later =
        apply(time.with(LocalTime.MAX).truncatedTo(ChronoUnit.MILLIS)).with(time.toLocalTime());
    return later.isBefore(LAST) && apply(later.minus(1, ChronoUnit.MILLIS)).isEqual(later);
  }

  private static boolean isSameDay(LocalDateTime one, LocalDateTime other) {
    return one.toLocalDate().isEqual(other.toLocalDate());
  }

  private LocalDateTime apply(LocalDateTime local) {
    LocalDateTime next;
    try {
      next = function.apply(local);
    } catch (Throwable thrown) { // Even an Error from the application must not stop the client.
      throw ClientErrors.invalid("calendar: it has thrown " + thrown + " for " + local);
    }
    if (next == null || !next.isBefore(LAST)) {
      return LAST;
    }
    // Round up, so that the function is not later called with a time just before its own result.
    return next.plusNanos(999_999).truncatedTo(ChronoUnit.MILLIS);
  }
}
