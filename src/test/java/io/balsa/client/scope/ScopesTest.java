package io.balsa.client.scope;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.Job;
import io.balsa.client.JobOptions;
import io.balsa.client.JobRun;
import io.balsa.client.LockOptions;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.Routine;
import io.balsa.client.Scope;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.kit.LogLines;
import io.balsa.kit.Seed;
import io.balsa.sim.ClientCluster;
import io.balsa.sim.SimVerticle;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * Tests the scoped calls, which run work under a lock, while leading, or once per period. The tests
 * use virtual time.
 */
class ScopesTest {
  private static final long MINUTE = 60_000;
  private static final long YEAR = 365 * 24 * 60 * MINUTE;
  private static final Buffer ME = Buffer.buffer("me");

  private final RuntimeException bug = new IllegalStateException("a bug");
  private final ClientCluster cluster = new ClientCluster(Seed.of(ScopesTest.class));
  private final FaultyLink link = cluster.faultyLink();
  private final BalsaClient client = cluster.client(link);
  private final BalsaClient other = cluster.client();
  private final List<Scope> scopes = new ArrayList<>();
  private final List<Long> periods = new ArrayList<>();

  private <T> Future<T> bug() {
    throw bug;
  }

  private Future<Void> untilCancelled(Scope scope) {
    scopes.add(scope);
    return scope.cancelled();
  }

  private Future<Void> note(JobRun run) {
    periods.add(run.periodStartMillis());
    return Future.succeededFuture();
  }

  private Future<Void> deleteKeyOf(Scope scope) {
    return other.delete(scope.held().key().toString()).mapEmpty();
  }

  private boolean isFree(String lock) {
    return cluster.await(
        other
            .withLock(
                lock, new LockOptions().setWaitMillis(1), held -> Future.succeededFuture(true))
            .otherwise(false));
  }

  // ---- Under a lock

  @Test
  void aLockIsHeldDuringTheWorkAndReleasedHoweverItEnds() {
    Promise<String> work = Promise.promise();
    Future<String> result = client.withLock("a", lock -> work.future());
    cluster.advance(MINUTE);
    assertThat(isFree("a")).isFalse();
    work.complete("done");

    assertThat(cluster.await(result)).isEqualTo("done");
    assertThat(cluster.failure(client.withLock("a", lock -> bug()))).isSameAs(bug);
    assertThat(cluster.failure(client.withLock("a", lock -> Future.failedFuture(bug))))
        .isSameAs(bug);
    assertThat(cluster.failure(client.withLock("a", lock -> null)))
        .isInstanceOf(NullPointerException.class);
    assertThat(isFree("a")).isTrue();
  }

  @Test
  void workWhoseLockWasLostHasAnUnknownOutcomeEvenIfOnlyTheReleaseFindsThat() {
    assertThat(cluster.failure(client.withLock("a", lock -> other.delete(lock.key()))))
        .isInstanceOfSatisfying(
            OutcomeUnknownException.class, lost -> assertThat(lost.kind()).isEqualTo("lock-lost"));
  }

  @Test
  void aLockIsCancelledOnceItIsLostOrReleased() {
    BalsaLock lost = cluster.await(client.lock("a"));
    BalsaLock released = cluster.await(client.lock("b"));

    cluster.await(other.delete(lost.key()));
    cluster.until("the loss is noticed", lost::isCancelled);
    assertThat(released.isCancelled()).isFalse();

    cluster.await(released.unlock());
    assertThat(released.isCancelled()).isTrue();
  }

  @Test
  void aReleaseThatFailsDoesNotFailTheWork() {
    Future<String> result =
        client.withLock(
            "a",
            lock -> {
              link.allWrites(FaultyLink.Fault.NOT_SENT);
              return Future.succeededFuture("done");
            });

    assertThat(cluster.await(result)).isEqualTo("done");
  }

  @Test
  void workThatTimesOutKeepsItsLockForAStuckBlockingStepForThirtySeconds() {
    SimVerticle verticle = cluster.verticle();
    verticle.blockUntil(Promise.promise().future());
    try (LogLines log = LogLines.of(HeldScope.class.getPackage())) {
      Future<Void> call =
          verticle.call(
              () -> client.withLock("a", lock -> Future.failedFuture(new TimeoutException())));
      cluster.advance(29_000);
      assertThat(isFree("a")).isFalse();

      assertThat(cluster.millisUntil(call.otherwiseEmpty())).isLessThan(1_500);

      assertThat(isFree("a")).isTrue();
      assertThat(log.count("WARN", "executeBlocking", "lock=a")).isOne();
    }
  }

  // ---- While leading

  @Test
  void aLeaderIsCancelledByALossAndCampaignsAgain() {
    client.election("e").whileLeading(ME, this::untilCancelled);
    cluster.until("it leads", () -> scopes.size() == 1);

    deleteKeyOf(scopes.get(0));

    assertThat(cluster.millisUntil(scopes.get(0).cancelled())).isLessThan(1_000);
    cluster.until("it leads again", () -> scopes.size() == 2);
    assertThat(scopes.get(1).fencingToken()).isGreaterThan(scopes.get(0).fencingToken());
  }

  @Test
  void aLeaderIsCancelledByAnOutageAndOutlastsIt() {
    client.election("e").whileLeading(ME, this::untilCancelled);
    cluster.until("it leads", () -> scopes.size() == 1);
    link.renewals = FaultyLink.Fault.NOT_SENT;
    link.allWrites(FaultyLink.Fault.NOT_SENT);

    assertThat(cluster.millisUntil(scopes.get(0).cancelled())).isLessThan(10_000);
    cluster.advance(5 * MINUTE);
    link.renewals = FaultyLink.Fault.NONE;
    link.allWrites(FaultyLink.Fault.NONE);

    assertThat(cluster.millisUntil("it leads again", () -> scopes.size() == 2)).isLessThan(5_000);
  }

  @Test
  void aLeaderWhoseWorkThrowsResignsAndComesBackLessAndLessOften() {
    try (LogLines log = LogLines.of(RoutineLoop.class.getPackage())) {
      client.election("e").whileLeading(ME, scope -> bug());

      cluster.advance(2 * MINUTE);

      assertThat(log.count("WARN", "work failed", "election=e")).isBetween(7L, 13L);
      cluster.await(other.election("e").campaign(ME, new LockOptions().setWaitMillis(100)));
    }
  }

  /** Fails at once six times, which exhausts the backoff, and from then on after 40 s. */
  private Future<Void> failSoonAndThenLate(Scope scope) {
    scopes.add(scope);
    return scopes.size() <= 6 ? bug() : cluster.delay(40_000).compose(none -> bug());
  }

  private long millisBetweenTheSeventhRunAndTheEighth() {
    cluster.until("the seventh run", () -> scopes.size() == 7);
    return cluster.millisUntil("the eighth run", () -> scopes.size() == 8) - 40_000;
  }

  @Test
  void aLongRunEndsALeadersBackoff() {
    client.election("e").whileLeading(ME, this::failSoonAndThenLate);

    assertThat(millisBetweenTheSeventhRunAndTheEighth()).isBetween(500L, 1_200L);
  }

  @Test
  void aLongRunEndsAPartitionsBackoff() {
    client.partitions("p", 1).whileOwning(this::failSoonAndThenLate);

    assertThat(millisBetweenTheSeventhRunAndTheEighth()).isBetween(500L, 1_200L);
  }

  @Test
  void aJobThatFailsAfterALongRunKeepsItsBackoff() {
    client.job("j", YEAR).schedule(this::failSoonAndThenLate);

    assertThat(millisBetweenTheSeventhRunAndTheEighth()).isBetween(16_000L, 32_200L);
  }

  @Test
  void closingWaitsForTheWorkBeforeItResigns() {
    Promise<Void> stopped = Promise.promise();
    Routine leader =
        client
            .election("e")
            .whileLeading(ME, scope -> untilCancelled(scope).compose(none -> stopped.future()));
    cluster.until("it leads", () -> scopes.size() == 1);
    Future<?> successor = other.election("e").campaign(ME);

    assertThat(((BalsaException) cluster.failure(leader.close())).kind()).isEqualTo("timeout");
    assertThat(scopes.get(0).isCancelled()).isTrue();
    assertThat(successor.isComplete()).isFalse();
    stopped.complete();

    cluster.await(leader.close());
    cluster.await(successor);
    cluster.advance(MINUTE);
    assertThat(scopes).hasSize(1);
  }

  @Test
  void aStandbyThatIsClosedWithdraws() {
    Future<Void> resigned =
        other
            .election("e")
            .campaign(ME)
            .compose(won -> cluster.delay(MINUTE).compose(none -> won.resign()));
    cluster.advance(1_000);
    Routine standby = client.election("e").whileLeading(ME, this::untilCancelled);
    cluster.advance(1_000);

    cluster.await(standby.close());

    cluster.await(resigned);
    assertThat(cluster.await(other.election("e").leader())).isNull();
    assertThat(scopes).isEmpty();
  }

  @Test
  void closingTheClientCancelsItsRoutines() {
    client.election("e").whileLeading(ME, this::untilCancelled);
    cluster.until("it leads", () -> scopes.size() == 1);

    client.close();

    assertThat(scopes.get(0).isCancelled()).isTrue();
    assertThatThrownBy(() -> client.job("j", MINUTE).schedule(this::note))
        .hasMessage("the client is closed");
  }

  // ---- Once per period

  @Test
  void aScheduledJobRunsOnceInEachPeriodWhateverTheNumberOfClients() {
    for (int i = 0; i < 3; i++) {
      cluster.client().job("j", MINUTE).schedule(this::note);
    }

    cluster.until("four periods have begun", () -> periods.size() == 4);
    cluster.advance(MINUTE - 1_000);

    long first = periods.get(0);
    assertThat(first % MINUTE).isZero();
    assertThat(periods)
        .containsExactly(first, first + MINUTE, first + 2 * MINUTE, first + 3 * MINUTE);
  }

  @Test
  void anotherClientTakesOverAPeriodWhoseRunHasLostItsLock() {
    client.job("j", YEAR).schedule(this::untilCancelled);
    cluster.until("it runs", () -> scopes.size() == 1);
    other.job("j", YEAR).schedule(this::note);
    cluster.advance(1_000);
    assertThat(periods).isEmpty();

    deleteKeyOf(scopes.get(0));

    cluster.advance(MINUTE);
    assertThat(periods).hasSize(1);
    assertThat(scopes).hasSize(1).allMatch(Scope::isCancelled);
  }

  @Test
  void aTriggeredJobRunsUntilItHasSucceeded() {
    Job job = client.job("j", YEAR);
    Function<JobRun, Future<Object>> triggersAgain =
        run -> other.job("j", YEAR).runIfDue(this::note).map(ran -> assertThat(ran).isFalse());

    assertThat(cluster.failure(job.runIfDue(run -> bug()))).isSameAs(bug);
    assertThat(cluster.failure(job.runIfDue(this::deleteKeyOf)))
        .isInstanceOf(OutcomeUnknownException.class)
        .hasMessageContaining("may run again");
    assertThat(cluster.await(job.runIfDue(triggersAgain))).isTrue();
    assertThat(cluster.await(job.runIfDue(this::note))).isFalse();
    assertThat(periods).isEmpty();
  }

  @Test
  void aRunIsRecordedThoughAnswersAreLost() {
    Function<JobRun, Future<Void>> beforeAnOutage =
        run -> {
          link.nextWrites(FaultyLink.Fault.NOT_SENT, FaultyLink.Fault.NO_ANSWER);
          return note(run);
        };

    assertThat(cluster.await(client.job("j", YEAR).runIfDue(beforeAnOutage))).isTrue();
    assertThat(cluster.await(other.job("j", YEAR).runIfDue(this::note))).isFalse();
  }

  @Test
  void aTriggerThatFiresJustBeforeAPeriodCountsForIt() {
    Routine routine = client.job("j", MINUTE).schedule(this::note);
    cluster.until("a period begins", () -> periods.size() == 2);
    routine.close();
    cluster.advance(MINUTE - 150);

    assertThat(cluster.await(client.job("j", MINUTE).runIfDue(this::note))).isTrue();
    assertThat(periods.get(2)).isEqualTo(periods.get(1) + MINUTE);
  }

  @Test
  void aPeriodInTheFutureIsReportedAndCanBeDeleted() {
    Job job = client.job("j", MINUTE);
    cluster.await(other.put("balsa/job/j/done", "2999-01-01T00:00:00Z"));
    try (LogLines log = LogLines.of(RoutineLoop.class.getPackage())) {
      assertThat(cluster.await(job.runIfDue(this::note))).isFalse();
      assertThat(log.count("WARN", "check the clocks", "balsa/job/j/done")).isOne();
    }
    cluster.await(other.put("balsa/job/j/done", "yesterday"));
    assertThat(cluster.failure(job.runIfDue(this::note))).hasMessageContaining("delete the key");

    cluster.await(other.delete("balsa/job/j/done"));

    assertThat(cluster.await(job.runIfDue(this::note))).isTrue();
  }

  @Test
  void refusesWhatCouldNeverRun() {
    JobOptions daily = new JobOptions().setPeriodMillis(24 * 60 * MINUTE);

    assertThatThrownBy(() -> client.job("a/b", daily)).hasMessageContaining("job name");
    assertThatThrownBy(() -> client.job("j", 0)).hasMessageContaining("period: found 0 ms");
    assertThatThrownBy(() -> client.job("j", new JobOptions(daily).setZone("Mars")))
        .hasMessageContaining("zone: found 'Mars'");
    assertThatThrownBy(
            () ->
                client
                    .election("e")
                    .whileLeading(ME, new LockOptions().setTtlSeconds(0), this::untilCancelled))
        .hasMessageContaining("ttlSeconds: found 0");
    LockOptions endless = new LockOptions().setTtlSeconds(9_000_000_001L);
    assertThatThrownBy(() -> client.election("e").whileLeading(ME, endless, this::untilCancelled))
        .hasMessage("ttlSeconds: found 9000000001, expected 1 to 9000000000");
    assertThatThrownBy(() -> client.job("j", new JobOptions(daily).setTtlSeconds(9_000_000_001L)))
        .hasMessageContaining("ttlSeconds: found 9000000001");
  }
}
