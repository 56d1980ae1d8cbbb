package io.balsa.client.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Seed;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeriodsTest {
  @ParameterizedTest
  @CsvSource({
    "PT1H, UTC, 2030-01-31T10:59:59.999Z, 2030-01-31T10:00:00Z",
    "PT1H, Asia/Kolkata, 2030-01-31T10:00:00Z, 2030-01-31T09:30:00Z",
    "P7D, UTC, 2030-01-31T10:00:00Z, 2030-01-28T00:00:00Z",
    // Days of 23 and 25 hours.
    "P1D, Europe/Madrid, 2030-03-31T21:59:00Z, 2030-03-30T23:00:00Z",
    "P1D, Europe/Madrid, 2030-10-27T22:59:00Z, 2030-10-26T22:00:00Z",
    // The hour that is repeated.
    "PT1H, Europe/Madrid, 2030-10-27T00:30:00Z, 2030-10-27T00:00:00Z",
    "PT1H, Europe/Madrid, 2030-10-27T01:30:00Z, 2030-10-27T01:00:00Z",
    "PT2H, Europe/Madrid, 2030-10-27T01:30:00Z, 2030-10-27T00:00:00Z"
  })
  void aPeriodStartsInLocalTime(Duration length, String zone, Instant now, Instant start) {
    assertThat(Periods.of(length.toMillis(), zone).startOf(now.toEpochMilli()))
        .isEqualTo(start.toEpochMilli());
  }

  @Test
  void noPeriodStartsInTheFutureAroundAChangeOfTheClocks() {
    Random random = Seed.random(PeriodsTest.class);
    for (String change : List.of("2030-03-31T01:00:00Z", "2030-10-27T01:00:00Z")) {
      for (int i = 0; i < 2_000; i++) {
        Periods periods = Periods.of(60_000L * (1 + random.nextInt(1_500)), "Europe/Madrid");
        long now = Instant.parse(change).toEpochMilli() + random.nextLong(-9_000_000, 9_000_000);

        assertThat(now - periods.startOf(now))
            .as("%s at %d", periods, now)
            .isBetween(0L, periods.lengthMillis() + 3_600_000);
      }
    }
  }

  @Test
  void theNextStartIsTheFirstTimeThatBelongsToALaterPeriod() {
    Random random = Seed.random(PeriodsTest.class);
    for (String change : List.of("2030-03-31T01:00:00Z", "2030-10-27T01:00:00Z")) {
      for (int i = 0; i < 500; i++) {
        Periods periods = Periods.of(60_000L * (1 + random.nextInt(200)), "Europe/Madrid");
        long now = Instant.parse(change).toEpochMilli() + 60_000L * random.nextInt(-200, 200);
        long later = now;
        while (periods.startOf(later) <= now) {
          later += 60_000;
        }

        assertThat(periods.next(now))
            .as("%s at %d", periods, now)
            .isEqualTo(periods.startOf(later));
      }
    }
  }

  @Test
  void countsAYearOfMilliseconds() {
    long year = Duration.ofDays(365).toMillis();

    assertThat(Periods.of(1, "UTC").periodsBetween(1, year))
        .isEqualTo(new PeriodRange(year, 1, year));
  }
}
