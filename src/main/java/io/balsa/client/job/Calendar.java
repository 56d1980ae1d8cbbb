package io.balsa.client.job;

import io.balsa.client.core.ClientErrors;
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
 * An application's function from one local time to the next, in a zone. The function never sees an
 * offset, so daylight saving is handled here: a skipped time comes when the clocks change, and a
 * repeated one comes once, unless the calendar has a time in every hour of that day.
 */
record Calendar(UnaryOperator<LocalDateTime> function, ZoneId zone) implements Timetable {
  private static final LocalDateTime LAST = LocalDateTime.of(9999, 1, 1, 0, 0);
  private static final int HOURS = 24;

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
    LocalDateTime next;
    try {
      next = function.apply(local);
    } catch (Throwable thrown) { // Not even an error of the application may end the client.
      throw ClientErrors.invalid("calendar: it has thrown " + thrown + " for " + local);
    }
    if (next == null || !next.isBefore(LAST)) {
      return LAST;
    }
    // Rounded up, so that the function never gets a time before the one that it has returned.
    next = next.plusNanos(999_999).truncatedTo(ChronoUnit.MILLIS);
    if (!next.isAfter(local)) {
      throw ClientErrors.invalid(
          "calendar: found " + next + " after " + local + ", expected a later time or null");
    }
    return next;
  }
}
