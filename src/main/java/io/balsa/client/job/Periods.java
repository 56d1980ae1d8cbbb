package io.balsa.client.job;

import io.balsa.client.core.ClientErrors;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;

/**
 * Computes a job's start times for periods of a fixed length, such as an hour or a day.
 *
 * <p>Periods are counted in the zone's local time from midnight on Monday, 5 January 1970; see
 * {@link io.balsa.client.JobOptions}. Hourly periods therefore start on the hour, and daily periods
 * at midnight. Times are epoch milliseconds.
 */
record Periods(long lengthMillis, ZoneId zone) implements Timetable {
  private static final long MILLIS_MAX = Duration.ofDays(366).toMillis();
  private static final long MONDAY_MILLIS = Duration.ofDays(4).toMillis();

  static Periods of(long lengthMillis, String zone) {
    if (lengthMillis < 1 || lengthMillis > MILLIS_MAX) {
      throw ClientErrors.invalid(
          "period: found " + lengthMillis + " ms, expected 1 ms to 366 days");
    }
    return new Periods(lengthMillis, zone(zone));
  }

  static ZoneId zone(String id) {
    try {
      return ZoneId.of(String.valueOf(id));
    } catch (DateTimeException e) {
      throw ClientErrors.invalid("zone: found '" + id + "', expected an ID such as Europe/Madrid");
    }
  }

  /** Returns the start of the period that contains the given time. */
  long startOf(long millis) {
    ZoneOffset offset = offsetAt(millis);
    LocalDateTime local =
        LocalDateTime.ofInstant(Instant.ofEpochMilli(millis), offset)
            .minus(elapsed(millis), ChronoUnit.MILLIS);
    // When daylight saving repeats an hour, short periods start in both passes of that hour, and
    // long periods only in the first.
    boolean isShort = lengthMillis <= Duration.ofHours(1).toMillis();
    long start =
        ZonedDateTime.ofLocal(local, zone, isShort ? offset : null).toInstant().toEpochMilli();
    return Math.min(start, gapEnd(local));
  }

  /** A period whose start is skipped by daylight saving starts when the clocks change. */
  private long gapEnd(LocalDateTime local) {
    ZoneOffsetTransition change = zone.getRules().getTransition(local);
    return change != null && change.isGap() ? change.getInstant().toEpochMilli() : Long.MAX_VALUE;
  }

  @Override
  public long next(long millis) {
    long later = millis;
    do {
      later += remaining(later);
    } while (startOf(later) <= millis);
    long start = startOf(later);
    while (startOf(start - 1) > millis) { // The clocks have gone forward.
      start = startOf(start - 1);
    }
    return Math.min(start, NEVER);
  }

  /** Returns the time until the next period, assuming that the zone's offset does not change. */
  long remaining(long millis) {
    return lengthMillis - elapsed(millis);
  }

  private long elapsed(long millis) {
    long localMillis = millis + offsetAt(millis).getTotalSeconds() * 1_000L;
    return Math.floorMod(localMillis - MONDAY_MILLIS, lengthMillis);
  }

  private ZoneOffset offsetAt(long millis) {
    return zone.getRules().getOffset(Instant.ofEpochMilli(millis));
  }
}
