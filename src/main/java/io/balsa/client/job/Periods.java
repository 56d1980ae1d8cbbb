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

/** Divides the time of day as {@link io.balsa.client.JobOptions} says. Times are epoch millis. */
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

  /** The start of the period that contains this time. */
  long startOf(long millis) {
    ZoneOffset offset = offsetAt(millis);
    LocalDateTime local =
        LocalDateTime.ofInstant(Instant.ofEpochMilli(millis), offset)
            .minus(elapsed(millis), ChronoUnit.MILLIS);
    // Of an hour that daylight saving repeats, short periods take both, and long ones the first.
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

  /** The time until the next period, unless the zone's offset changes first. */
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
