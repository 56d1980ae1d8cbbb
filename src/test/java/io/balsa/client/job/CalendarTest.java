package io.balsa.client.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.scheduling.support.CronExpression;

class CalendarTest {
  private static final ZoneId MADRID = ZoneId.of("Europe/Madrid");

  private static Calendar cron(String expression, ZoneId zone) {
    return new Calendar(CronExpression.parse(expression)::next, zone);
  }

  private static LongStream after(Calendar calendar, String time) {
    return LongStream.iterate(millis(time), calendar::next).skip(1);
  }

  private static long millis(String time) {
    return OffsetDateTime.parse(time).toInstant().toEpochMilli();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0 0 3 1 * *    | 2030-01-31T12:00+01:00 | 02-01T03:00+01:00 03-01T03:00+01:00 04-01T03:00+02:00",
        // The clocks skip 02:00 to 03:00.
        "0 30 2 * * *   | 2030-03-30T12:00+01:00 | 03-31T03:00+02:00 04-01T02:30+02:00",
        "0 30 * * * *   | 2030-03-31T01:00+01:00 | 03-31T01:30+01:00 03-31T03:00+02:00 03-31T03:30+02:00",
        "0 0 * * * *    | 2030-03-31T01:00+01:00 | 03-31T03:00+02:00 03-31T04:00+02:00",
        // The clocks repeat 02:00 to 03:00.
        "0 30 2 * * *   | 2030-10-26T12:00+02:00 | 10-27T02:30+02:00 10-28T02:30+01:00",
        "0 30 2 * * *   | 2030-10-27T02:10+01:00 | 10-28T02:30+01:00",
        "0 0 1-3 * * *  | 2030-10-27T01:00+02:00 | 10-27T02:00+02:00 10-27T03:00+01:00",
        "0 0/30 2 * * * | 2030-10-27T01:00+02:00 | 10-27T02:00+02:00 10-27T02:30+02:00 10-28T02:00+01:00",
        "0 0 * * * *    | 2030-10-27T01:00+02:00 | 10-27T02:00+02:00 10-27T02:00+01:00 10-27T03:00+01:00",
        "0 0/30 * * * * | 2030-10-27T02:00+02:00 | 10-27T02:30+02:00 10-27T02:00+01:00 10-27T02:30+01:00"
      })
  void followsLocalTime(String expression, String start, String expected) {
    List<String> times = List.of(expected.split(" "));

    assertThat(after(cron(expression, MADRID), start).limit(times.size()))
        .containsExactlyElementsOf(times.stream().map(time -> millis("2030-" + time)).toList());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"Europe/Madrid", "America/Santiago", "America/Havana", "Australia/Lord_Howe"})
  void everyTimeOfDayComesOnceOnEachDayOfAYear(String id) {
    ZoneId zone = ZoneId.of(id);
    LocalDate first = LocalDate.of(2030, 1, 1);
    for (int minutes = 0; minutes < 24 * 60; minutes += 15) {
      Calendar calendar = Calendar.daily(LocalTime.MIN.plusMinutes(minutes), zone);
      long start = first.atStartOfDay(zone).toInstant().toEpochMilli() - 1;

      assertThat(
              LongStream.iterate(start, calendar::next)
                  .skip(1)
                  .limit(365)
                  .mapToObj(time -> LocalDate.ofInstant(Instant.ofEpochMilli(time), zone))
                  .toList())
          .as("%d minutes after midnight", minutes)
          .isEqualTo(first.datesUntil(first.plusYears(1)).toList());
    }
  }

  @Test
  void findsTheLastTimeOfALongOutageInBoundedSteps() {
    CronExpression everySecond = CronExpression.parse("* * * * * *");
    int[] calls = {0};
    Calendar calendar =
        new Calendar(
            time -> {
              calls[0]++;
              return everySecond.next(time);
            },
            ZoneOffset.UTC);
    long first = millis("2030-01-01T00:00Z");
    long last = first + Duration.ofDays(100).toMillis();

    assertThat(calendar.periodsBetween(first, last + 999))
        .isEqualTo(new PeriodRange(8_640_001, first, last));
    assertThat(calls[0]).isLessThan(Timetable.STEPS_MAX + 64);
  }

  @Test
  void mayEnd() {
    assertThat(after(new Calendar(time -> null, MADRID), "2030-01-01T00:00Z").limit(2))
        .containsExactly(Timetable.NEVER, Timetable.NEVER);
  }

  @Test
  void refusesAFunctionThatThrowsOrStandsStill() {
    Calendar throwing =
        new Calendar(
            time -> {
              throw new StackOverflowError();
            },
            MADRID);

    assertThatThrownBy(() -> throwing.next(0))
        .hasMessage("calendar: it has thrown java.lang.StackOverflowError for 1970-01-01T01:00");
    assertThatThrownBy(() -> new Calendar(time -> time, MADRID).next(0))
        .hasMessageContaining("expected a later time or null");
  }
}
