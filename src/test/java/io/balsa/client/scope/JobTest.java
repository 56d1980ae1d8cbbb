package io.balsa.client.scope;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.Job;
import io.balsa.client.JobInfo;
import io.balsa.client.JobOptions;
import io.balsa.client.JobRun;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.Routine;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.faulty.FaultyLink.Fault;
import io.balsa.kit.LogLines;
import io.balsa.kit.Seed;
import io.balsa.protocol.RequestKind;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests jobs that several clients share, in virtual time. */
class JobTest {
  private static final long MINUTE = 60_000;
  private static final long YEAR = 365 * 24 * 60 * MINUTE;
  private static final String DONE = "balsa/job/j/done";

  private final ClientCluster cluster = new ClientCluster(Seed.of(JobTest.class));
  private final BalsaClient client = cluster.client();
  private final BalsaClient other = cluster.client();
  private final List<JobRun> runs = new ArrayList<>();

  private static JobOptions yearly() {
    return new JobOptions().setPeriodMillis(YEAR);
  }

  private static JobOptions everyMinute() {
    return new JobOptions()
        .setCalendar(time -> time.truncatedTo(ChronoUnit.MINUTES).plusMinutes(1));
  }

  private Future<Void> succeed(JobRun run) {
    runs.add(run);
    return Future.succeededFuture();
  }

  private Future<Void> fail(JobRun run) {
    runs.add(run);
    return Future.failedFuture("no database");
  }

  private Future<Void> untilCancelled(JobRun run) {
    runs.add(run);
    return run.cancelled();
  }

  private long untilRuns(int count) {
    return cluster.millisUntil(count + " runs", () -> runs.size() >= count);
  }

  private JobInfo info() {
    return cluster.await(other.job("j").info());
  }

  private long revision() {
    return cluster.await(other.put("balsa/clock", "")).revision();
  }

  @Test
  void aPeriodWhoseRunsHaveFailedIsLoggedCountedAndToldToTheNextRun() {
    try (LogLines log = LogLines.of(RoutineLoop.class.getPackage())) {
      client
          .job("j", 10_000)
          .schedule(
              run ->
                  !runs.isEmpty()
                          && run.periodStartMillis() == runs.get(0).periodStartMillis() + 10_000
                      ? fail(run)
                      : succeed(run));
      cluster.advance(40_000);

      long first = runs.get(0).periodStartMillis();
      assertThat(runs.get(0).lastDoneMillis()).isNull();
      assertThat(runs)
          .filteredOn(run -> run.periodStartMillis() == first + 20_000)
          .extracting(JobRun::lastDoneMillis)
          .containsExactly(first);
      assertThat(log.find("WARN", "without a success"))
          .singleElement()
          .asString()
          .contains("job=j periodStart=" + Instant.ofEpochMilli(first + 10_000));
      assertThat(info().missed()).isOne();
      assertThat(info().lastFailure().message()).isEqualTo("no database");
    }
  }

  @Test
  void periodsThatALongRunOutlastsAreMissed() {
    client.job("j", 1_000).schedule(run -> succeed(run).compose(none -> cluster.delay(2_500)));

    untilRuns(4);

    long periods = (runs.get(3).periodStartMillis() - runs.get(0).periodStartMillis()) / 1_000;
    assertThat(info().missed()).isPositive().isEqualTo(periods - 3);
  }

  @Test
  void aRoutineNoticesAChangeOfTheKeyDoneWithinAMinute() {
    client.job("j", YEAR).schedule(this::succeed);
    untilRuns(1);
    cluster.advance(100);

    cluster.await(other.delete(DONE));

    assertThat(untilRuns(2)).isLessThan(MINUTE);
  }

  @Test
  void aRunDoesNotUndoAnOperatorsPause() {
    String later = "2999-01-01T00:00:00Z";

    cluster.await(client.job("j", YEAR).runIfDue(run -> other.put(DONE, later)));

    assertThat(cluster.await(other.get(DONE)).text()).isEqualTo(later);
  }

  @Test
  void aCalendarsPeriodIsItsTimeHoweverLateTheRunBegins() {
    Job job = client.job("j", everyMinute());
    assertThat(cluster.await(job.runIfDue(this::succeed))).isFalse();
    long first = info().nextMillis();

    cluster.advance(2 * MINUTE);
    job.schedule(this::succeed);
    untilRuns(2);

    assertThat(runs)
        .extracting(JobRun::periodStartMillis)
        .containsExactly(first + MINUTE, first + 2 * MINUTE);
    assertThat(info().lastMissedMillis()).isEqualTo(first);
  }

  @Test
  void aNewCalendarStartsWithItsJobAndAgainWhenItsKeysAreDeleted() {
    Job job = client.job("j", everyMinute());
    cluster.advance(MINUTE);

    assertThat(cluster.await(job.runIfDue(this::succeed))).isTrue();
    cluster.await(other.deletePrefix(Buffer.buffer("balsa/job/j/")));
    assertThat(cluster.await(job.runIfDue(this::succeed))).isFalse();
  }

  @Test
  void aStartWhoseAnswerIsLostCostsNoAttempt() {
    FaultyLink link = cluster.faultyLink();
    Job job = cluster.client(link).job("j", yearly().setMaxAttempts(1));

    link.nextWrites(Fault.NONE, Fault.NO_ANSWER, Fault.REFUSED);
    assertThat(cluster.failure(job.runIfDue(this::succeed))).isInstanceOf(RefusedException.class);
    link.nextWrites(Fault.NONE, Fault.NO_ANSWER);
    assertThat(cluster.await(job.runIfDue(this::succeed))).isTrue();

    assertThat(runs).hasSize(1);
    assertThat(info().lastFailure()).isNull();
  }

  @Test
  void aBrokenCalendarIsReportedOnEveryWayIn() {
    Job job = client.job("j", new JobOptions().setCalendar(time -> time));
    try (LogLines log = LogLines.of(RoutineLoop.class.getPackage())) {
      job.schedule(this::succeed);
      cluster.advance(10_000);

      assertThat(log.count("WARN", "job=j", "expected a later time")).isOne();
    }
    assertThat(cluster.failure(job.runIfDue(this::succeed))).isInstanceOf(RefusedException.class);
    assertThat(runs).isEmpty();
  }

  // ---- Limits

  @Test
  void allClientsShareTheAttemptsAndTheirBackoff() {
    for (int i = 0; i < 5; i++) {
      cluster.client().job("j", yearly().setMaxAttempts(4)).schedule(this::fail);
    }
    untilRuns(1);

    assertThat(untilRuns(4)).isBetween(6_990L, 15_000L);
    cluster.advance(2 * MINUTE);

    assertThat(runs).extracting(JobRun::attempt).containsExactly(1, 2, 3, 4);
    assertThat(info().warnings()).containsOnlyKeys(JobInfo.FAILING);
  }

  @Test
  void aClientThatHasJustFailedLeavesTheNextPeriodToOthers() {
    JobOptions once = everyMinute().setMaxAttempts(1);
    Promise<Void> broken = Promise.promise();
    client.job("j", once).schedule(run -> succeed(run).compose(none -> broken.future()));
    untilRuns(1);
    other.job("j", once).schedule(this::succeed);
    cluster.advance(MINUTE - 400);

    broken.fail("no database");
    cluster.advance(5_000);

    assertThat(info().lastDoneMillis()).isEqualTo(runs.get(0).periodStartMillis() + MINUTE);
  }

  @Test
  void eachPeriodBeginsWithAShortBackoff() {
    Promise<Void> outage = Promise.promise();
    client
        .job("j", 4_000)
        .schedule(
            run -> outage.future().isComplete() && run.attempt() > 1 ? succeed(run) : fail(run));
    cluster.advance(2 * MINUTE);

    outage.complete();
    cluster.advance(8_000);

    assertThat(info().lastDoneMillis()).isNotNull();
  }

  @Test
  void aShutdownCostsNoAttemptAndALostLockDoes() {
    JobOptions once = yearly().setMaxAttempts(1);
    Routine first = client.job("j", once).schedule(this::untilCancelled);
    untilRuns(1);
    other.job("j", once).schedule(this::untilCancelled);
    cluster.advance(1_000);

    first.close();
    assertThat(untilRuns(2)).isLessThan(500);
    assertThat(info().lastFailure()).isNull();
    assertThat(info().running().number()).isOne();

    cluster.await(client.delete(runs.get(1).held().key().toString()));
    cluster.advance(MINUTE);
    assertThat(runs).hasSize(2);
    assertThat(info().lastFailure().message()).contains("lost the lock");
  }

  @Test
  void aRunIsCancelledAtItsTimeoutAndKeepsTheLockUntilItEnds() {
    Promise<Void> stopped = Promise.promise();
    Future<Boolean> outcome =
        client
            .job("j", yearly().setTimeoutMillis(5_000))
            .runIfDue(run -> untilCancelled(run).compose(none -> stopped.future()));
    untilRuns(1);

    assertThat(cluster.millisUntil(runs.get(0).cancelled())).isBetween(4_990L, 5_010L);
    assertThat(cluster.await(other.job("j", YEAR).runIfDue(this::succeed))).isFalse();
    stopped.complete();

    assertThat(cluster.failure(outcome))
        .isInstanceOf(OutcomeUnknownException.class)
        .hasMessageContaining("timeout of 5000 ms");
    assertThat(info().lastFailure().message()).contains("timeout of 5000 ms");
    assertThat(info().lastDoneMillis()).isNull();
  }

  @Test
  void aRunThatNeverNoticesItsTimeoutCounts() {
    Job job = client.job("j", yearly().setTimeoutMillis(1_000));

    try (LogLines log = LogLines.of(RoutineLoop.class.getPackage())) {
      assertThat(cluster.await(job.runIfDue(run -> cluster.delay(2_000)))).isTrue();
      assertThat(log.count("WARN", "has outlasted its timeout")).isOne();
    }
  }

  @Test
  void aPeriodWhoseStartLimitHasPassedIsMissedOnEveryWayIn() {
    JobOptions options = everyMinute().setStartWithinMillis(10_000);
    Routine before = client.job("j", options).schedule(this::succeed);
    untilRuns(1);
    cluster.advance(1_000);
    before.close();
    cluster.advance(MINUTE + 20_000);

    try (LogLines log = LogLines.of(RoutineLoop.class.getPackage())) {
      assertThat(cluster.await(other.job("j", options).runIfDue(this::succeed))).isFalse();
      assertThat(info().missed()).isOne();
      client.job("j", options).schedule(this::succeed);
      cluster.advance(1_000);
      long revision = revision();
      cluster.advance(30_000);

      assertThat(runs).hasSize(1);
      assertThat(revision()).as("the routine writes no more").isEqualTo(revision + 1);
      assertThat(log.count("WARN", "startWithin", "job=j", "missedPeriods=1")).isEqualTo(2);
    }
    untilRuns(2);
    assertThat(runs.get(1).periodStartMillis())
        .isEqualTo(runs.get(0).periodStartMillis() + 2 * MINUTE);
    assertThat(info().missed()).isOne();
  }

  // ---- Costs

  @Test
  void aRunCostsFourWritesAndOtherClientsSendNone() {
    List<FaultyLink> links = Stream.generate(cluster::faultyLink).limit(20).toList();
    links.forEach(
        link ->
            cluster
                .client(link)
                .job("j", 20_000)
                .schedule(run -> succeed(run).compose(none -> cluster.delay(3_000))));
    untilRuns(2);
    cluster.advance(5_000);
    long before = revision();
    List<Integer> sent = links.stream().map(JobTest::writes).toList();

    cluster.advance(3 * 20_000);

    assertThat(runs).hasSize(5);
    assertThat(revision() - before - 1).isEqualTo(3 * 4);
    assertThat(links).filteredOn(link -> writes(link) > sent.get(links.indexOf(link))).hasSize(1);
    assertThat(cluster.heldWaits()).as("each client watches only for commands").isEqualTo(20);
  }

  private static int writes(FaultyLink link) {
    return link.sent(RequestKind.TXN) - link.reads.get();
  }

  @Test
  void aStandbyTakesOverAtOnceAndWithoutWatchesAfterATtl() {
    FaultyLink link = cluster.faultyLink();
    Routine first = client.job("j", YEAR).schedule(this::untilCancelled);
    untilRuns(1);
    Routine second = other.job("j", YEAR).schedule(this::untilCancelled);
    cluster.advance(25_000);

    first.close();
    assertThat(untilRuns(2)).isLessThan(200);

    link.refusesWatches = true;
    cluster.client(link).job("j", YEAR).schedule(this::succeed);
    cluster.advance(1_000);
    second.close();
    assertThat(untilRuns(3)).isLessThan(10_000);
  }
}
