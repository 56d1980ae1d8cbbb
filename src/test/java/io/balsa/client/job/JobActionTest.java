package io.balsa.client.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.JobInfo;
import io.balsa.client.JobOptions;
import io.balsa.kit.Seed;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class JobActionTest extends StoredJob {
  private static final JobAction RUN = new JobAction.RunNow(false, null);
  private static final JobAction AGAIN = new JobAction.RunNow(true, null);

  static Stream<JobOptions> daily() {
    return Stream.of(
        new JobOptions(DAILY).setMaxAttempts(1),
        new JobOptions().setTimeOfDay("0:00").setMaxAttempts(1));
  }

  private void runTwoDays(JobOptions options) {
    isScheduled = true;
    step(options, "08T12:00");
    succeed(options, "09T00:00");
    succeed(options, "10T00:00");
  }

  @ParameterizedTest
  @MethodSource("daily")
  void eachRequestGrantsFreshAttemptsOnce(JobOptions options) {
    runTwoDays(options);
    fail(options, "11T00:00");

    apply(RUN, "11T08:00");
    assertThat(info("11T08:02").warnings()).containsKey(JobInfo.OVERDUE);
    fail(options, "11T08:02");
    assertThat(step(options, "11T08:30")).isEqualTo(waitsUntil("12T00:00"));
    apply(RUN, "11T09:00");

    assertThat(succeed(options, "11T09:00"))
        .extracting(JobPlanner.Run::start, JobPlanner.Run::lastDone, JobPlanner.Run::attempt)
        .containsExactly(at("11T00:00"), at("10T00:00"), 1);
  }

  @ParameterizedTest
  @MethodSource("daily")
  void aDonePeriodRepeatsOnceAfterAConfirmationWithItsFirstLastDone(JobOptions options) {
    runTwoDays(options);
    assertThatThrownBy(() -> apply(RUN, "10T08:00")).hasMessageContaining("done already");

    for (String now : List.of("10T08:00", "10T09:00")) {
      apply(AGAIN, now);
      assertThat(succeed(options, now))
          .extracting(JobPlanner.Run::start, JobPlanner.Run::lastDone)
          .containsExactly(at("10T00:00"), at("09T00:00"));
      assertThat(step(options, now)).isEqualTo(waitsUntil("11T00:00"));
    }
  }

  @ParameterizedTest
  @MethodSource("daily")
  void aFailedRepetitionObeysTheLimitAndLeavesThePeriodDone(JobOptions options) {
    runTwoDays(options);
    apply(AGAIN, "10T08:00");
    fail(options, "10T08:00");

    assertThat(step(options, "10T09:00")).isEqualTo(waitsUntil("11T00:00"));
    assertThat(info("10T09:00").warnings()).containsOnlyKeys(JobInfo.FAILING);
    assertThat(succeed(options, "11T00:00"))
        .extracting(JobPlanner.Run::lastDone, JobPlanner.Run::missed)
        .containsExactly(at("10T00:00"), PeriodRange.NONE);
  }

  @Test
  void theOperatorSuppliesALastDoneThatAnOlderInstanceHasDropped() {
    runTwoDays(DAILY);
    record = key("record", record.text().replace("earlierDone", "dropped"));

    assertThatThrownBy(() -> apply(AGAIN, "10T08:00")).hasMessageContaining("supply its start");
    assertThatThrownBy(() -> apply(new JobAction.RunNow(true, at("10T00:00")), "10T08:00"))
        .hasMessageContaining("expected a time before");
    apply(new JobAction.RunNow(true, at("05T00:00")), "10T08:00");

    assertThat(succeed(DAILY, "10T08:00").lastDone()).isEqualTo(at("05T00:00"));
  }

  @Test
  void aNewJobGetsAPeriodUntilItsFirstTime() {
    apply(RUN, "10T02:00");
    fail(AT_THREE, "10T02:01");

    assertThat(succeed(AT_THREE, "10T02:02").start()).isEqualTo(at("10T02:00"));
    assertThat(succeed(AT_THREE, "10T03:00").lastDone()).isEqualTo(at("10T02:00"));
  }

  @ParameterizedTest
  @MethodSource("daily")
  void aPauseSkipsPeriodsWithoutAWarningButLaterOnesAreMissed(JobOptions options) {
    runTwoDays(options);
    fail(options, "11T00:00");
    apply(new JobAction.Pause(), "11T08:00");
    assertThat(step(options, "14T08:00")).isInstanceOf(JobPlanner.Wait.class);
    assertThat(info("14T08:00").warnings()).isEmpty();
    assertThatThrownBy(() -> apply(RUN, "14T08:00")).hasMessageContaining("paused");

    apply(new JobAction.Resume(), "14T08:00");

    assertThat(info("14T08:01").warnings()).doesNotContainKey(JobInfo.OVERDUE);
    assertThat((JobPlanner.Run) step(options, "14T08:01"))
        .extracting(JobPlanner.Run::start, JobPlanner.Run::lastDone, JobPlanner.Run::missed)
        .containsExactly(at("14T00:00"), at("10T00:00"), PeriodRange.NONE);
    apply(new JobAction.Resume(), "16T00:00"); // The job is not paused, so this excuses nothing.
    assertThat(succeed(options, "16T00:00").missed())
        .isEqualTo(new PeriodRange(2, at("14T00:00"), at("15T00:00")));
  }

  @Test
  void noDamageToTheControlStopsTheJob() {
    Random random = Seed.random(JobActionTest.class);
    runTwoDays(DAILY);
    apply(AGAIN, "10T08:00");
    String whole = control.text();
    for (int i = 0; i < 1_000; i++) {
      int from = random.nextInt(whole.length());
      control =
          key(
              "control",
              whole.substring(0, from)
                  + whole.substring(Math.min(whole.length(), from + random.nextInt(30))));

      assertThat(step(DAILY, "11T00:00")).as(control.text()).isInstanceOf(JobPlanner.Run.class);
      assertThat(info("11T00:00").lastDoneMillis()).isEqualTo(at("10T00:00"));
    }
  }
}
