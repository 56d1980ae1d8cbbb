package io.balsa.client.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.JobInfo;
import io.balsa.client.JobOptions;
import io.balsa.kit.Seed;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Follows one job over several days, and tests which period is due, what is recorded, and what is
 * reported to operators.
 */
class JobPlannerTest extends StoredJob {
  // ---- Missed periods

  @Test
  void aPeriodWithoutASuccessIsCountedOnce() {
    succeed(DAILY, "10T00:00");
    fail(DAILY, "11T00:00");

    assertThat(fail(DAILY, "14T08:00").missed())
        .isEqualTo(new PeriodRange(3, at("11T00:00"), at("13T00:00")));
    assertThat(succeed(DAILY, "14T09:00").missed().count()).isZero();
    assertThat(succeed(DAILY, "15T00:00").missed().count()).isZero();
    assertThat(info("15T07:00").missed()).isEqualTo(3);
    assertThat(info("15T07:00").warnings().get(JobInfo.MISSED)).contains("2030-01-13T00:00:00Z");
    assertThat(info("15T09:00").warnings()).isEmpty();
  }

  @Test
  void aClockThatIsBehindDoesNotRunAMissedPeriod() {
    succeed(DAILY, "10T00:00");
    fail(DAILY, "12T00:00");

    assertThat(step(DAILY, "11T23:59")).isEqualTo(waitsUntil("12T00:00"));
  }

  @Test
  void aFailedRunUnderAWrongClockDoesNotStopTheJob() {
    succeed(DAILY, "10T00:00");
    fail(DAILY, "30T00:00");

    assertThat(succeed(DAILY, "11T00:00").start()).isEqualTo(at("11T00:00"));
  }

  @Test
  void periodsThatOnlyTheKeyDoneKnowsAreNotMissed() {
    fail(DAILY, "10T00:00");
    setDone("12T00:00");

    assertThat(info("12T12:00").failures()).isZero();
    assertThat(succeed(DAILY, "14T00:00").missed())
        .isEqualTo(new PeriodRange(1, at("13T00:00"), at("13T00:00")));
  }

  @Test
  void aShorterPeriodMissesNothingOfTheLastLongOne() {
    succeed(DAILY, "10T00:00");

    assertThat(succeed(every(Duration.ofHours(1)), "10T12:30").missed().count()).isZero();
  }

  // ---- Calendars

  @Test
  void aCalendarWaitsForItsFirstTimeAndRunsOnceAfterAnOutage() {
    assertThat(step(AT_THREE, "10T04:00")).isEqualTo(waitsUntil("11T03:00"));
    assertThat(info("10T04:00").nextMillis()).isEqualTo(at("11T03:00"));

    JobPlanner.Run run = succeed(AT_THREE, "14T02:00");

    assertThat(run.start()).isEqualTo(at("13T03:00"));
    assertThat(run.missed()).isEqualTo(new PeriodRange(2, at("11T03:00"), at("12T03:00")));
    assertThat(step(AT_THREE, "14T02:01")).isEqualTo(waitsUntil("14T03:00"));
  }

  @Test
  void aCalendarContinuesADurationWithoutADoubleRun() {
    succeed(DAILY, "07T00:00");

    assertThat(step(AT_THREE, "07T01:00")).isEqualTo(waitsUntil("08T03:00"));
    setDone("08T00:00"); // An old instance does this during the rollout.
    assertThat(step(AT_THREE, "08T03:00")).isEqualTo(waitsUntil("09T03:00"));
    assertThat(succeed(AT_THREE, "09T03:00").missed().count()).isZero();
  }

  @Test
  void aPeriodOfUnknownLengthLastsOneStepOfTheCalendarIfItsNextTimeIsNear() {
    setDone("10T00:00");
    JobOptions hourly =
        new JobOptions()
            .setCalendar(time -> time.plusMinutes(55).truncatedTo(ChronoUnit.HOURS).withMinute(5));
    JobOptions monthly =
        new JobOptions()
            .setCalendar(
                time ->
                    time.minusDays(11)
                        .withDayOfMonth(12)
                        .plusMonths(1)
                        .toLocalDate()
                        .atStartOfDay());

    assertThat(step(AT_THREE, "10T01:00")).isEqualTo(waitsUntil("11T03:00"));
    assertThat(step(hourly, "10T00:01")).isEqualTo(waitsUntil("10T01:05"));
    assertThat(step(monthly, "10T01:00")).isEqualTo(waitsUntil("12T00:00"));
  }

  @Test
  void anOperatorHasTheLastTimeOfACalendarRunAgain() {
    step(AT_THREE, "08T00:00");
    succeed(AT_THREE, "10T03:00");

    done = null;
    assertThat(succeed(AT_THREE, "10T09:00").missed().count()).isZero();
    setDone("09T12:00");
    assertThat(succeed(AT_THREE, "10T10:00").start()).isEqualTo(at("10T03:00"));
    setDone("12T00:00");
    assertThat(step(AT_THREE, "10T11:00")).isEqualTo(waitsUntil("12T03:00"));
    assertThat(info("10T11:00").warnings()).containsOnlyKeys(JobInfo.BLOCKED, JobInfo.MISSED);
  }

  @Test
  void aCalendarThatAWrongClockHasStartedStartsAgain() {
    step(AT_THREE, "30T00:00");

    assertThat(step(AT_THREE, "10T00:00")).isEqualTo(waitsUntil("10T03:00"));
  }

  @Test
  void aFunctionOfTheLastTimeKeepsItsRhythm() {
    JobOptions options = new JobOptions().setCalendar(time -> time.plusHours(5));
    step(options, "10T00:10");

    assertThat(succeed(options, "10T06:00").start()).isEqualTo(at("10T05:10"));
    assertThat(fail(options, "10T16:00").start()).isEqualTo(at("10T15:10"));
    assertThat(succeed(options, "10T17:00").start()).isEqualTo(at("10T15:10"));
    assertThat(info("10T17:00").missed()).isOne();
  }

  // ---- Limits

  @Test
  void failuresAndCrashesUseUpAttemptsAndShutdownsDoNot() {
    JobOptions twice = new JobOptions(DAILY).setMaxAttempts(2);
    setDone("09T00:00");
    fail(twice, "10T00:00");
    begin(twice, "10T00:01");
    assertThat(step(twice, "10T00:01")).isEqualTo(new JobPlanner.Busy());
    end(begun.withdrawn(0));

    assertThat(begin(twice, "10T00:02").attempt()).isEqualTo(2);
    lock = null;

    assertThat(step(twice, "10T00:03")).isEqualTo(waitsUntil("11T00:00"));
    assertThat(info("10T00:03").warnings().get(JobInfo.FAILING))
        .contains("no attempt left of 2", "its instance died");
    done = null;
    assertThat(fail(twice, "10T00:04").attempt()).isOne();
    assertThat(succeed(twice, "11T00:00").attempt()).isOne();
  }

  // ---- Reports to operators

  @Test
  void theThirdFailureInARowIsAWarningUntilASuccess() {
    fail(DAILY, "10T00:00");
    fail(DAILY, "10T00:01");
    assertThat(info("10T00:02").warnings()).isEmpty();
    fail(DAILY, "10T00:02");
    assertThat(info("10T00:03").warnings().get(JobInfo.FAILING))
        .isEqualTo("3 attempts in a row have failed; the last failure: no database");

    succeed(DAILY, "10T00:03");

    JobInfo info = info("10T00:04");
    assertThat(info.warnings()).isEmpty();
    assertThat(info.lastSuccess().number()).isEqualTo(4);
    assertThat(info.lastFailure().message()).isEqualTo("no database");
  }

  @Test
  void aHungRunAndAJobThatNobodyRunsAreOverdue() {
    succeed(DAILY, "09T00:00");
    assertThat(info("10T23:59").warnings()).isEmpty();
    assertThat(info("11T00:02").warnings().get(JobInfo.OVERDUE)).contains("balsa/job/j/");

    begin(DAILY, "10T00:00");
    assertThat(info("10T23:00").warnings()).isEmpty();
    assertThat(info("10T23:00").running().durationMillis()).isEqualTo(23 * 3_600_000L);
    assertThat(info("11T00:02").warnings().get(JobInfo.OVERDUE)).contains("web-1", "its period");

    lock = null;
    begin(new JobOptions(DAILY).setTimeoutMillis(60_000), "10T01:00");
    assertThat(info("10T01:03").warnings().get(JobInfo.OVERDUE)).contains("its timeout");
  }

  @Test
  void aMessageIsBoundedAndNamesTheRootCause() {
    begin(DAILY, "10T00:00");
    Exception thrown = new IllegalStateException("billing", new ArithmeticException("by zero"));

    assertThat(JobRecord.describe(thrown))
        .isEqualTo(
            "java.lang.IllegalStateException: billing; caused by java.lang.ArithmeticException: by zero");
    end(begun.failed(1, "\ud800" + "😀".repeat(100_000)));
    assertThat(info("10T00:01").lastFailure().message()).isEqualTo("?" + "😀".repeat(499) + "...");
  }

  @Test
  void noDamageToTheRecordStopsTheJobOrItsReport() {
    Random random = Seed.random(JobPlannerTest.class);
    succeed(DAILY, "08T00:00");
    fail(DAILY, "10T00:00");
    String whole = record.text();
    for (int i = 0; i < 2_000; i++) {
      int from = random.nextInt(whole.length());
      int to = Math.min(whole.length(), from + random.nextInt(30));
      String text = whole.substring(0, from) + whole.substring(to);
      record = key("record", text);

      assertThat(step(DAILY, "11T00:00")).as(text).isInstanceOf(JobPlanner.Run.class);
      assertThat(info("11T00:00").lastDoneMillis()).as(text).isEqualTo(at("08T00:00"));
    }
  }

  @Test
  void refusesOptionsThatCouldNeverRun() {
    assertThatThrownBy(() -> new JobPlanner(new JobOptions().setTimeOfDay("25:00"), true))
        .hasMessage("timeOfDay: found '25:00', expected a time such as 03:00");
    assertThatThrownBy(() -> new JobPlanner(new JobOptions(DAILY).setTimeOfDay("03:00"), true))
        .hasMessageContaining("expected one");
    assertThatThrownBy(() -> new JobPlanner(new JobOptions(DAILY).setMaxAttempts(-1), true))
        .hasMessageContaining("maxAttempts: found -1");
    assertThatThrownBy(() -> new JobPlanner(new JobOptions(DAILY).setTimeoutMillis(-1), true))
        .hasMessageContaining("timeout: found -1");
  }
}
