package io.balsa.client.job;

import static org.assertj.core.api.Assertions.assertThat;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import io.balsa.client.JobInfo;
import io.balsa.client.JobOptions;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.util.Date;
import java.util.List;
import java.util.TimeZone;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quartz.CronExpression;

/**
 * Tests calendars from cron libraries that compute in a time zone. The expected times come from
 * Spring's parser, which computes in local time, and which {@link CalendarTest} checks.
 */
@Tag("extended")
class CronLibrariesTest extends StoredJob {
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
  private static final List<ZoneId> ZONES =
      Stream.of("Europe/Berlin", "America/New_York", "America/Santiago").map(ZoneId::of).toList();
  private static final List<String> EXPRESSIONS =
      List.of(
          "0 0 * * * ?",
          "0 30 * * * ?",
          "0 */15 * * * ?",
          "0 */15 0-5 * * ?",
          "0 */20 0-2 * * ?",
          "0 0 1,2,3 * * ?",
          "0 0 * ? * SUN",
          "0 0 * ? * SAT",
          "0 30 2 * * ?",
          "0 0 3 * * ?");

  enum Library {
    CRON_UTILS,
    QUARTZ;

    UnaryOperator<LocalDateTime> calendar(String expression, ZoneId zone) throws ParseException {
      return this == CRON_UTILS ? cronUtils(expression, zone) : quartz(expression, zone);
    }
  }

  private static UnaryOperator<LocalDateTime> cronUtils(String expression, ZoneId zone) {
    ExecutionTime times =
        ExecutionTime.forCron(
            new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.QUARTZ))
                .parse(expression));
    return time -> times.nextExecution(time.atZone(zone)).orElseThrow().toLocalDateTime();
  }

  @SuppressWarnings("JavaUtilDate") // Quartz has no other API.
  private static UnaryOperator<LocalDateTime> quartz(String expression, ZoneId zone)
      throws ParseException {
    CronExpression times = new CronExpression(expression);
    times.setTimeZone(TimeZone.getTimeZone(zone));
    return time ->
        LocalDateTime.ofInstant(
            times.getNextValidTimeAfter(Date.from(time.atZone(zone).toInstant())).toInstant(),
            zone);
  }

  private static UnaryOperator<LocalDateTime> spring(String expression) {
    return org.springframework.scheduling.support.CronExpression.parse(expression)::next;
  }

  private static List<ZoneOffsetTransition> changesOf2030(ZoneId zone) {
    ZoneOffsetTransition first =
        zone.getRules().nextTransition(Instant.parse("2030-01-01T00:00:00Z"));
    return List.of(first, zone.getRules().nextTransition(first.getInstant()));
  }

  private static List<Instant> timesAround(
      ZoneOffsetTransition change, UnaryOperator<LocalDateTime> function, ZoneId zone) {
    Calendar calendar = new Calendar(function, zone);
    long middle = change.getInstant().toEpochMilli();
    long margin = Duration.ofHours(26).toMillis();
    return LongStream.iterate(
            calendar.next(middle - margin), time -> time < middle + margin, calendar::next)
        .mapToObj(Instant::ofEpochMilli)
        .toList();
  }

  @ParameterizedTest
  @EnumSource
  void aLibraryInUtcFollowsTheRulesAtBothChanges(Library library) throws ParseException {
    for (ZoneId zone : ZONES) {
      for (String expression : EXPRESSIONS) {
        for (ZoneOffsetTransition change : changesOf2030(zone)) {
          assertThat(timesAround(change, library.calendar(expression, ZoneOffset.UTC), zone))
              .as("%s at %s", expression, change)
              .isEqualTo(timesAround(change, spring(expression), zone));
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aLibraryInTheJobsZoneLosesOnlyTimesThatDoNotExist(Library library) throws ParseException {
    for (ZoneId zone : ZONES) {
      for (String expression : EXPRESSIONS) {
        for (ZoneOffsetTransition change : changesOf2030(zone)) {
          List<Instant> times = timesAround(change, library.calendar(expression, zone), zone);
          List<Instant> expected =
              timesAround(change, spring(expression), zone).stream()
                  // The library itself drops a time in the skipped hour.
                  .filter(
                      time ->
                          change.isOverlap()
                              || !time.equals(change.getInstant())
                              || times.contains(time))
                  .toList();

          assertThat(times).as("%s at %s", expression, change).isEqualTo(expected);
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aLibraryInAnotherZoneThanTheJobPassesItsRepeatedHour(Library library) throws ParseException {
    ZoneOffsetTransition autumn = changesOf2030(BERLIN).get(1);
    for (String expression : EXPRESSIONS) {
      assertThat(timesAround(autumn, library.calendar(expression, BERLIN), ZoneOffset.UTC))
          .as(expression)
          .isEqualTo(timesAround(autumn, spring(expression), ZoneOffset.UTC));
    }
  }

  @ParameterizedTest
  @EnumSource
  void aJobThatIsStuckInTheRepeatedHourResumes(Library library) throws ParseException {
    // The keys of an hourly job whose calendar has failed after its run at the first 02:00.
    setDone("2030-10-27T00:00:00Z");
    record =
        key(
            "record",
            """
            {"since":1919000000000,"failures":0,"done":1919289600000,"next":253402300799999,
             "dueBy":253402300799999,"maxAttempts":0,"timeoutMillis":0,"scheduled":true,
             "calendarError":"calendar: found 2030-10-27T02:00 after 2030-10-27T02:00",
             "success":{"periodStartMillis":1919289600000,"periodEndMillis":253402300799999,
              "number":1,"instance":"web-1","startedMillis":1919289600003,"durationMillis":5,
              "message":""},"byCalendar":true,"earlierDone":1919286000000}
            """);
    String now = "2030-10-28T00:10:00Z";
    assertThat(info(now).warnings()).containsOnlyKeys(JobInfo.BLOCKED);
    JobOptions hourly =
        new JobOptions()
            .setCalendar(library.calendar("0 0 * * * ?", BERLIN))
            .setZone(BERLIN.getId());

    JobPlanner.Run run = succeed(hourly, now);

    assertThat(run.start()).isEqualTo(at("2030-10-28T00:00:00Z"));
    assertThat(run.lastDone()).isEqualTo(1_919_289_600_000L);
    assertThat(info(now).missed()).isEqualTo(23);
    assertThat(info(now).warnings()).containsOnlyKeys(JobInfo.MISSED);
  }
}
