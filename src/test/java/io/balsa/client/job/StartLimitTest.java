package io.balsa.client.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.JobInfo;
import io.balsa.client.JobOptions;
import io.balsa.client.RefusedException;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the limit on how late a run may start, with a job for 03:00 that must start by 04:00. */
class StartLimitTest extends StoredJob {
  private static final long HOUR = Duration.ofHours(1).toMillis();
  private static final JobOptions LIMITED = new JobOptions(AT_THREE).setStartWithinMillis(HOUR);

  @BeforeEach
  void runOnTheNinth() {
    isScheduled = true;
    step(LIMITED, "09T00:00");
    succeed(LIMITED, "09T03:00");
  }

  private JobPlanner.TooLate giveUp(JobOptions options, String now) {
    JobPlanner.Step step = step(options, now);
    assertThat(step).isInstanceOf(JobPlanner.TooLate.class);
    JobPlanner.TooLate late = (JobPlanner.TooLate) step;
    if (late.record() != null) {
      store(late.record());
    }
    assertThat(((JobPlanner.TooLate) step(options, now)).record()).as("a second write").isNull();
    return late;
  }

  @Test
  void aRunStartsUpToTheLimitAndMayLastLonger() {
    assertThat(step(LIMITED, "2030-01-10T04:00:00.001Z")).isInstanceOf(JobPlanner.TooLate.class);

    begin(LIMITED, "10T04:00");

    assertThat(step(LIMITED, "10T09:00")).isInstanceOf(JobPlanner.Busy.class);
    assertThat(info("10T09:00").warnings()).isEmpty();
  }

  @Test
  void afterAnOutageEachPeriodIsCountedAtOnceAndOnlyOnce() {
    assertThat(giveUp(LIMITED, "12T10:00").next()).isEqualTo(at("13T03:00"));

    JobInfo info = info("12T20:00");
    assertThat(info.missed()).isEqualTo(3);
    assertThat(info.lastMissedMillis()).isEqualTo(at("12T03:00"));
    assertThat(info.nextMillis()).isEqualTo(at("13T03:00"));
    assertThat(info.warnings()).containsOnlyKeys(JobInfo.MISSED);
    assertThat(info("13T03:02").warnings()).containsKey(JobInfo.OVERDUE);

    giveUp(LIMITED, "13T10:00");
    assertThat(succeed(LIMITED, "14T03:00").lastDone()).isEqualTo(at("09T03:00"));
    assertThat(info("14T03:01").missed()).isEqualTo(4);
  }

  @Test
  void retriesEndAtTheLimit() {
    fail(LIMITED, "10T03:00");
    fail(LIMITED, "10T03:59");

    assertThat(giveUp(LIMITED, "10T04:01").record()).isNull();

    assertThat(info("10T09:00").warnings()).containsOnlyKeys(JobInfo.MISSED);
    assertThat(info("10T09:00").missed()).isOne();
  }

  @Test
  void aRequestedRunStartsHoweverLateAndItsRetriesCountFromTheRequest() {
    giveUp(LIMITED, "10T10:00");
    apply(new JobAction.RunNow(false, null), "10T11:00");
    assertThat(fail(LIMITED, "10T11:00").attempt()).isOne();
    fail(LIMITED, "10T12:00");
    giveUp(LIMITED, "10T12:01");

    apply(new JobAction.RunNow(false, null), "10T13:00");

    assertThat(succeed(LIMITED, "10T20:00").start()).isEqualTo(at("10T03:00"));
    succeed(LIMITED, "11T03:00");
    assertThat(info("11T03:01").missed()).isZero();
  }

  @Test
  void aRepetitionThatFailsBeyondTheLimitIsNotMissed() {
    apply(new JobAction.RunNow(true, null), "09T11:00");
    fail(LIMITED, "09T11:00");

    assertThat(giveUp(LIMITED, "09T12:01").isMissed()).isFalse();

    assertThat(info("09T20:00").warnings()).isEmpty();
  }

  @Test
  void aLimitThatPassesDuringAPauseSkipsThePeriod() {
    apply(new JobAction.Pause(), "10T02:00");
    apply(new JobAction.Resume(), "11T10:00");

    assertThat(giveUp(LIMITED, "11T10:00").isMissed()).isFalse();

    assertThat(info("11T20:00").warnings()).isEmpty();
    assertThat(succeed(LIMITED, "12T03:00").missed().count()).isZero();
  }

  @Test
  void aLaterPauseDoesNotExcuseThePeriod() {
    apply(new JobAction.Pause(), "10T10:00");
    apply(new JobAction.Resume(), "12T02:00");

    assertThat(succeed(LIMITED, "12T03:00").missed())
        .isEqualTo(new PeriodRange(1, at("10T03:00"), at("10T03:00")));
  }

  @Test
  void anInstanceWithoutTheLimitStillRunsThePeriodOrCountsItOnce() {
    giveUp(LIMITED, "10T10:00");
    assertThat(succeed(AT_THREE, "10T10:01").attempt()).isOne();
    assertThat(info("10T10:02").missed()).isZero();

    giveUp(LIMITED, "11T10:00");
    succeed(AT_THREE, "12T03:00");
    assertThat(info("12T03:01").missed()).isOne();
  }

  @Test
  void aNewLimitShowsInTheRecordOfAPeriodThatHasFailed() {
    fail(AT_THREE, "10T09:00");

    giveUp(LIMITED, "10T09:01");

    assertThat(info("10T20:00").warnings()).containsOnlyKeys(JobInfo.MISSED);
  }

  @Test
  void aNewJobWithFixedPeriodsWaitsForTheNextWithoutAWarning() {
    done = null;
    record = null;
    JobOptions daily = new JobOptions(DAILY).setStartWithinMillis(HOUR);

    assertThat(giveUp(daily, "10T12:00").isMissed()).isFalse();
    assertThat(info("10T20:00").nextMillis()).isEqualTo(at("11T00:00"));
    assertThat(info("10T20:00").warnings()).isEmpty();

    assertThat(giveUp(daily, "11T12:00").isMissed()).isTrue();
    assertThat(succeed(daily, "12T00:00").missed().count()).isOne();
  }

  @Test
  void theOptionSurvivesJsonAndIsChecked() {
    JobOptions copy = new JobOptions(new JsonObject(LIMITED.toJson().encode()));
    assertThat(copy.getStartWithinMillis()).isEqualTo(HOUR);
    assertThat(step(copy.setStartWithinMillis(Long.MAX_VALUE), "10T20:00"))
        .isInstanceOf(JobPlanner.Run.class);
    assertThat(step(copy.setStartWithinMillis(1_000), "10T03:00"))
        .isInstanceOf(JobPlanner.Run.class);

    assertThatThrownBy(() -> step(copy.setStartWithinMillis(30), "10T03:00"))
        .isInstanceOf(RefusedException.class)
        .hasMessage("startWithin: found 30 ms, expected 1 s or more, or 0 for no limit");
  }
}
