package io.balsa.client.scope;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.Job;
import io.balsa.client.JobInfo;
import io.balsa.client.JobOptions;
import io.balsa.client.JobRun;
import io.balsa.client.RefusedException;
import io.balsa.client.Routine;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.kit.LogLines;
import io.balsa.kit.Seed;
import io.balsa.protocol.RequestKind;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the commands, rollouts and limits of scheduled jobs, in virtual time. */
class ScheduledJobsTest {
  private static final long YEAR = Duration.ofDays(365).toMillis();

  private final ClientCluster cluster = new ClientCluster(Seed.of(ScheduledJobsTest.class));
  private final FaultyLink link = cluster.faultyLink();
  private final BalsaClient client = cluster.client(link);
  private final BalsaClient operator = cluster.client();
  private final Job job = operator.job("j", YEAR);
  private final List<JobRun> runs = new ArrayList<>();
  private final LogLines log = LogLines.of(RoutineLoop.class.getPackage());

  @AfterEach
  void closeLog() {
    log.close();
  }

  private static JobOptions at(String time) {
    return new JobOptions().setTimeOfDay(time);
  }

  private Future<Void> succeed(JobRun run) {
    runs.add(run);
    return Future.succeededFuture();
  }

  private Future<Void> untilCancelled(JobRun run) {
    runs.add(run);
    return run.cancelled();
  }

  private long untilRuns(int count) {
    return cluster.millisUntil(count + " runs", () -> runs.size() >= count);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 50})
  void commandsWakeAnIdleJobThatReadsOnlyEveryFiftySeconds(int otherJobs) {
    IntStream.range(0, otherJobs)
        .forEach(i -> client.job("other" + i, at("03:00")).schedule(this::succeed));
    cluster.advance(2_000);
    Routine routine = client.job("j", at("03:00")).schedule(this::succeed);
    cluster.advance(2_000);
    int reads = link.reads.get();
    cluster.advance(50_000);
    assertThat(link.reads.get() - reads).isEqualTo(otherJobs + 1);
    assertThat(cluster.heldWaits()).isOne();

    cluster.await(job.runNow());
    assertThat(untilRuns(1)).isLessThan(500);
    cluster.advance(1_000);
    cluster.await(job.runAgain());
    assertThat(untilRuns(2)).isLessThan(500);

    cluster.await(routine.close());
    cluster.advance(1_000);
    assertThat(cluster.heldWaits()).isEqualTo(otherJobs == 0 ? 0 : 1);
  }

  /** Schedules the job "j" and seven others, none of which is due. */
  private void scheduleIdleJobs() {
    IntStream.range(0, 7)
        .forEach(i -> client.job("other" + i, at("03:00")).schedule(this::succeed));
    client.job("j", at("03:00")).schedule(this::succeed);
    cluster.advance(2_000);
  }

  @Test
  void theRunsOfOtherJobsReachNoIdleClientAndDoNotHoldBackItsWatch() {
    scheduleIdleJobs();
    Routine busy = operator.job("busy", 100).schedule(run -> Future.succeededFuture());
    cluster.advance(3_000);
    cluster.await(busy.close());
    long revision = cluster.await(operator.put("balsa/job/busy/other", "1")).revision();
    cluster.advance(15_000);
    int reads = link.reads.get();

    link.endWatches(false);
    cluster.advance(2_000);

    assertThat(link.changes).hasValue(0);
    assertThat(link.watchedFrom).isEqualTo(revision + 1);
    assertThat(link.reads).hasValue(reads);
  }

  @Test
  void aCompactionOfTheWatchWakesEachJobOnceAndLosesNoCommand() {
    scheduleIdleJobs();
    link.refusesWatches = true;
    link.endWatches(false);
    cluster.await(job.runNow());
    link.compacted = 1_000;
    link.refusesWatches = false;

    assertThat(untilRuns(1)).isLessThan(2_000);
    cluster.advance(2_000);
    int reads = link.reads.get();
    cluster.advance(40_000);
    assertThat(link.reads).hasValue(reads);
    assertThat(cluster.heldWaits()).isOne();
  }

  @Test
  void aPauseLetsTheRunFinishAndNoOtherBegin() {
    client.job("j", 10_000).schedule(run -> succeed(run).compose(none -> cluster.delay(1_000)));
    untilRuns(1);

    cluster.await(job.pause());
    cluster.advance(35_000);

    assertThat(cluster.await(job.isPaused())).isTrue();
    assertThat(cluster.await(operator.job("j", 10_000).runIfDue(this::succeed))).isFalse();
    assertThat(runs).hasSize(1);
    cluster.await(job.resume());
    assertThat(untilRuns(2)).isLessThan(500);
    assertThat(runs.get(1).lastDoneMillis()).isEqualTo(runs.get(0).periodStartMillis());
    assertThat(log.find("WARN")).isEmpty();
  }

  @Test
  void aRequestEndsTheBackoff() {
    client
        .job("j", YEAR)
        .schedule(run -> succeed(run).compose(none -> Future.failedFuture("down")));
    untilRuns(5);
    cluster.advance(500);

    cluster.await(job.runNow());

    assertThat(untilRuns(6)).isLessThan(500);
  }

  @Test
  void aNewInstanceCorrectsTheNextTimeOnceAndTheOldInstanceLeavesIt() {
    client.job("j", at("03:00")).schedule(this::succeed);
    cluster.advance(1_000);
    long before = cluster.await(job.info()).nextMillis();

    operator.job("j", at("02:00")).schedule(this::succeed);
    cluster.advance(110_000);

    assertThat(cluster.await(job.info()).nextMillis()).isEqualTo(before - 3_600_000);
    assertThat(cluster.await(operator.get("balsa/job/j/record")).version()).isEqualTo(2);
    assertThat(log.count("INFO", "schedule has changed")).isOne();
  }

  @Test
  void aBrokenCalendarIsBlockedUntilAWorkingCalendarReplacesIt() {
    for (int deployment = 0; deployment < 2; deployment++) {
      Routine broken =
          client.job("j", new JobOptions().setCalendar(time -> time)).schedule(this::succeed);
      cluster.advance(1_000);
      assertThat(cluster.await(job.info()).warnings().get(JobInfo.BLOCKED))
          .contains("expected a later time");
      broken.close();

      Routine working = client.job("j", at("03:00")).schedule(this::succeed);
      cluster.advance(1_000);
      assertThat(cluster.await(job.info()).warnings()).isEmpty();
      working.close();
    }
    assertThat(log.find("WARN", "already schedules")).isEmpty();
  }

  @Test
  void aSecondJobOfTheSameNameIsRefusedUntilTheFirstIsClosed() {
    Routine first = client.job("j", YEAR).schedule(this::untilCancelled);
    untilRuns(1);
    Job second = client.job("j", YEAR);

    assertThatThrownBy(() -> second.schedule(this::succeed))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("job 'j' is already scheduled");
    assertThat(runs.get(0).isCancelled()).isFalse();

    first.close();
    second.schedule(this::succeed);
    untilRuns(2);
    assertThatThrownBy(() -> second.schedule(this::succeed)).isInstanceOf(RefusedException.class);
  }

  @Test
  void aJobOfTheSameNameInASessionIsLogged() {
    client.job("j", 1_000).schedule(this::succeed);
    cluster.await(client.exactlyOnce(10)).job("j", 5_000).schedule(this::succeed);

    assertThat(log.count("WARN", "already schedules", "job=j")).isOne();
  }

  @Test
  void manyJobsStartAFewAtATimeButAllRunTogether() {
    IntStream.range(0, 100).forEach(i -> client.job("j" + i, YEAR).schedule(this::untilCancelled));

    assertThat(link.sent(RequestKind.TXN)).isEqualTo(32);
    assertThat(untilRuns(100)).isLessThan(10_000);
  }

  @Test
  void runsAboveTheLimitWaitWithoutTheirLocks() {
    client.limitConcurrentJobRuns(1);
    Routine first = client.job("first", YEAR).schedule(this::untilCancelled);
    untilRuns(1);
    Routine closed = client.job("closed", YEAR).schedule(this::untilCancelled);
    client.job("j", YEAR).schedule(this::untilCancelled);
    client.job("last", YEAR).schedule(this::succeed);
    cluster.advance(1_000);
    assertThat(runs).hasSize(1);

    assertThat(cluster.await(job.runIfDue(this::succeed))).isTrue();
    assertThat(cluster.millisUntil(closed.close())).isLessThan(100);
    first.close();
    cluster.advance(1_000);

    assertThat(runs).hasSize(3);
    assertThat(runs.get(2).held().key().toString()).contains("/last/");
  }
}
