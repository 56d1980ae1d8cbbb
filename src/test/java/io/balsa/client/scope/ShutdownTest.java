package io.balsa.client.scope;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.JobOptions;
import io.balsa.client.LockOptions;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.Routine;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.spi.InternalClient;
import io.balsa.kit.LogLines;
import io.balsa.kit.Seed;
import io.balsa.sim.ClientCluster;
import io.balsa.sim.SimVerticle;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that a lock or leadership is kept until its work ends, even if the client closes or its
 * verticle is undeployed. The tests use virtual time.
 */
class ShutdownTest {
  private static final long YEAR = 365 * 24 * 3_600_000L;
  private static final Buffer ME = Buffer.buffer("me");

  private final ClientCluster cluster = new ClientCluster(Seed.of(ShutdownTest.class));
  private final FaultyLink link = cluster.faultyLink();
  private final BalsaClient client = cluster.client(link);
  private final BalsaClient other = cluster.client();
  private final SimVerticle verticle = cluster.verticle();
  private final LogLines log = LogLines.of(RoutineLoop.class.getPackage());
  private final List<Future<Void>> cancellations = new ArrayList<>();
  private final Promise<Void> work = Promise.promise();

  /** The kinds of scoped call. Each passes its work a future that completes on cancellation. */
  enum Kind {
    LOCK("lock=n"),
    LEADER("election=n"),
    SCHEDULED_JOB("job=n"),
    TRIGGERED_JOB("job=n");

    final String logged;

    Kind(String logged) {
      this.logged = logged;
    }

    Object start(BalsaClient client, Function<Future<Void>, Future<Void>> work) {
      return switch (this) {
        case LOCK -> client.withLock("n", lock -> work.apply(lock.ended()));
        case LEADER -> client.election("n").whileLeading(ME, led -> work.apply(led.cancelled()));
        case SCHEDULED_JOB -> client.job("n", YEAR).schedule(run -> work.apply(run.cancelled()));
        case TRIGGERED_JOB -> client.job("n", YEAR).runIfDue(run -> work.apply(run.cancelled()));
      };
    }
  }

  @AfterEach
  void closeLog() {
    log.close();
  }

  private void begin(Kind kind, BalsaClient holder) {
    verticle.call(
        () ->
            kind.start(
                holder,
                cancelled -> {
                  cancellations.add(cancelled);
                  return work.future();
                }));
    cluster.until("it works", () -> !cancellations.isEmpty());
  }

  /** Completes when another client begins the same work. */
  private Future<Void> successor(Kind kind) {
    Promise<Void> begun = Promise.promise();
    (kind == Kind.TRIGGERED_JOB ? Kind.SCHEDULED_JOB : kind)
        .start(
            other,
            cancelled -> {
              begun.tryComplete();
              return cancelled;
            });
    return begun.future();
  }

  private void assertWaitsForTheWork(Future<Void> shutdown, Future<Void> successor) {
    cluster.advance(25_000);
    assertThat(cancellations.get(0).isComplete()).isTrue();
    assertThat(shutdown.isComplete()).isFalse();
    assertThat(successor.isComplete()).isFalse();
    cluster.await(client.put("balsa/last", "words"));
    cluster.await(verticle.call(() -> client.withLock("clean-up", any -> cluster.delay(100))));

    work.fail(new IllegalStateException("stopped"));

    assertThat(cluster.millisUntil(Future.all(shutdown, successor))).isLessThan(1_000);
    assertThat(log.find("WARN")).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void aCloseWaitsForTheWorkWhichCanUseTheClient(Kind kind) {
    begin(kind, client);

    assertWaitsForTheWork(client.close(), successor(kind));

    assertThat(kindOf(client.get("balsa/last"))).isEqualTo("client-closed");
  }

  @ParameterizedTest
  @EnumSource
  void anUndeploymentWaitsForItsOwnWork(Kind kind) {
    begin(kind, client);
    Future<Void> foreign = client.withLock("foreign", BalsaLock::ended);

    assertWaitsForTheWork(verticle.undeploy(), successor(kind));

    cluster.advance(60_000);
    assertThat(foreign.isComplete()).isFalse();
    assertThat(cancellations).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource
  void aCloseWaitsForTheWorkOfASession(Kind kind) {
    BalsaClient session = cluster.await(client.exactlyOnce(10));
    begin(kind, session);
    Future<Void> closed = client.close();
    cluster.await(session.put("balsa/once", "v"));

    assertWaitsForTheWork(closed, successor(kind));
  }

  @ParameterizedTest
  @EnumSource
  void workThatOutlastsACloseIsNamedAndItsLeaseExpires(Kind kind) {
    begin(kind, client);
    Future<Void> successor = successor(kind);

    assertThat(cluster.millisUntil(client.close())).isBetween(29_999L, 30_100L);

    assertThat(log.count("WARN", "has not stopped", kind.logged)).isOne();
    assertThat(cluster.millisUntil(successor)).isBetween(6_000L, 11_500L);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("extended")
  void workThatOutlastsAnUndeploymentLosesOnlyItsHoldOneTtlLater(Kind kind) {
    BalsaLock neighbour = cluster.await(client.lock("on-the-same-lease"));
    begin(kind, client);
    Future<Void> successor = successor(kind);

    assertThat(cluster.millisUntil(verticle.undeploy())).isBetween(29_999L, 30_100L);

    assertThat(log.count("WARN", "has not stopped", kind.logged)).isOne();
    assertThat(cluster.millisUntil(successor)).isBetween(9_999L, 10_500L);
    cluster.advance(60_000);
    assertThat(cluster.await(other.get(neighbour.key()))).isNotNull();
    cluster.await(neighbour.unlock());
    assertThat(cluster.millisUntil(client.close())).isLessThan(1_000);
  }

  @Test
  void workThatMissesAnUndeploymentIsLoggedEarlyWithTheCauseAndTheRemedy() {
    Promise<Void> begun = Promise.promise();
    verticle.call(
        () ->
            client.withLock(
                "n",
                _ -> {
                  begun.complete();
                  return work.future(); // Stands for work whose next step waits for a timer.
                }));
    cluster.await(begun.future());
    Future<Void> successor = successor(Kind.LOCK);

    Future<Void> undeployed = verticle.undeploy();

    cluster.advance(4_900);
    assertThat(log.find("WARN")).isEmpty();
    cluster.advance(200);
    assertThat(log.count("WARN", "has not noticed", "timers", "stop()", "ended()", "lock=n"))
        .isOne();
    assertThat(undeployed.isComplete()).isFalse();
    assertThat(successor.isComplete()).isFalse();
  }

  @Test
  void aCloseNeitherWaitsAgainForOverdueWorkNorReleasesItsHold() {
    begin(Kind.LEADER, client);
    Future<Void> successor = successor(Kind.LEADER);
    cluster.await(verticle.undeploy());

    assertThat(cluster.millisUntil(client.close())).isLessThan(1_000);

    assertThat(cluster.millisUntil(successor)).isGreaterThan(6_000);
  }

  @Test
  void aWaitingCallIsRefusedAndItsWorkNeverRuns() {
    BalsaLock held = cluster.await(other.lock("n"));
    Future<Void> ofVerticle = verticle.call(() -> client.withLock("n", lock -> work.future()));
    Future<Void> ofClient = client.withLock("n", lock -> work.future());
    cluster.advance(1_000);

    assertThat(cluster.millisUntil(verticle.undeploy())).isLessThan(1_000);
    assertThat(cluster.failure(ofVerticle))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("undeployed");
    assertThat(ofClient.isComplete()).isFalse();
    assertThat(cluster.millisUntil(client.close())).isLessThan(1_000);
    assertThat(cluster.failure(ofClient)).isInstanceOf(RefusedException.class);

    cluster.await(held.unlock());
    cluster.await(other.lock("n", new LockOptions().setWaitMillis(1)));
  }

  @Test
  void aStandbyWithoutAQuorumDoesNotDelayTheWait() {
    cluster.await(other.election("n").campaign(ME));
    client.election("n").whileLeading(ME, led -> work.future());
    cluster.advance(1_000);
    link.allWrites(FaultyLink.Fault.NOT_SENT);

    assertThat(cluster.millisUntil(InternalClient.of(client).drain())).isZero();
  }

  private void lockForEver(String name) {
    client.withLock(name, lock -> cluster.delay(700)).onSuccess(none -> lockForEver(name));
  }

  @Test
  void aSteadyLoadDoesNotProlongACloseAndNoRoutineBegins() {
    lockForEver("a");
    cluster.advance(300);
    lockForEver("b");
    cluster.advance(300);

    Future<Void> closed = client.close();

    assertThatThrownBy(() -> Kind.LEADER.start(client, any -> any)).hasMessageContaining("closed");
    assertThat(cluster.millisUntil(closed)).isLessThan(2_000);
  }

  @ParameterizedTest
  @EnumSource
  void workMayWaitForTheCloseOfItsOwnClientAndKeepsItsHold(Kind kind) {
    Promise<Void> goesOn = Promise.promise();
    kind.start(client, any -> client.close().andThen(goesOn::handle).compose(n -> work.future()));

    assertThat(cluster.millisUntil(goesOn.future())).isLessThan(1_000);

    Future<Void> successor = successor(kind);
    cluster.advance(20_000);
    assertThat(successor.isComplete()).isFalse();
    work.complete();
    assertThat(cluster.millisUntil(successor)).isLessThan(1_000);
    cluster.advance(1_000);
    assertThat(kindOf(client.get("balsa/k"))).isEqualTo("client-closed");
  }

  @Test
  void workMayWaitForTheCloseOfItsOwnRoutine() {
    List<Routine> own = new ArrayList<>();
    own.add(client.election("n").whileLeading(ME, led -> own.get(0).close().andThen(work::handle)));

    assertThat(cluster.millisUntil(work.future())).isLessThan(1_000);
    cluster.await(work.future());
  }

  @Test
  void aRunThatClosesItsOwnRoutineOrClientIsDone() {
    List<Routine> own = new ArrayList<>();
    own.add(
        client
            .job("a", YEAR)
            .schedule(run -> own.get(0).close().compose(none -> cluster.delay(20))));
    cluster.advance(1_000);
    client.job("b", YEAR).schedule(run -> client.close().compose(none -> cluster.delay(20)));
    cluster.advance(1_000);

    assertThat(cluster.await(other.get("balsa/job/a/done"))).isNotNull();
    assertThat(cluster.await(other.get("balsa/job/b/done"))).isNotNull();
  }

  @Test
  void aLockCallCountsUnlessIsCancelledHasReturnedTrue() {
    Future<Boolean> askedEarly =
        client.withLock("a", lock -> cluster.delay(2_000).map(lock.isCancelled()));
    Future<Boolean> askedLate =
        client.withLock("b", lock -> cluster.delay(2_000).map(none -> lock.isCancelled()));
    cluster.advance(1_000);

    cluster.await(client.close());

    assertThat(cluster.await(askedEarly)).isFalse();
    assertThat(cluster.failure(askedLate)).isInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void aCallCountsUnlessItsWorkKnewOfTheCancellation() {
    Future<String> unaware = client.withLock("a", lock -> cluster.delay(2_000).map("all"));
    Future<String> told = client.withLock("b", lock -> lock.ended().map("all").otherwise("half"));
    Future<Boolean> billed = client.job("c", YEAR).runIfDue(run -> cluster.delay(2_000));
    Future<Boolean> polled =
        client.job("d", YEAR).runIfDue(run -> cluster.delay(2_000).map(none -> run.isCancelled()));
    Future<Boolean> listened = client.job("e", YEAR).runIfDue(run -> run.cancelled());
    cluster.advance(1_000);

    cluster.await(client.close());

    assertThat(cluster.await(unaware)).isEqualTo("all");
    assertThat(cluster.await(billed)).isTrue();
    assertThat(List.of(told, polled, listened))
        .allSatisfy(
            call -> assertThat(cluster.failure(call)).isInstanceOf(OutcomeUnknownException.class));
    assertThat(List.of("c", "d", "e"))
        .map(job -> cluster.await(other.get("balsa/job/" + job + "/done")) != null)
        .containsExactly(true, false, false);
  }

  @Test
  void aJobThatStopsAfterALossIsNotLoggedAsFailed() {
    client
        .job("n", YEAR)
        .schedule(
            run ->
                other
                    .delete(run.held().key().toString())
                    .compose(none -> run.cancelled())
                    .compose(none -> Future.failedFuture("stopped")));

    cluster.until("it has stopped", () -> log.count("INFO", "after its cancellation") > 0);

    assertThat(log.find("WARN")).isEmpty();
  }

  @Test
  void aFailureJustBeforeTheCloseIsLogged() {
    begin(Kind.SCHEDULED_JOB, client);
    work.fail(new IllegalStateException("a bug"));

    cluster.await(client.close());

    assertThat(log.count("WARN", "work failed", "job=n")).isOne();
  }

  @Test
  void aClientThatHasLostItsMemberWaitsForNoWork() {
    begin(Kind.LEADER, client);
    Future<Void> closed = client.close();
    cluster.advance(1_000);

    InternalClient.of(client).abort("its member has ended");

    assertThat(cluster.millisUntil(closed)).isLessThan(1_000);
  }

  private Routine leaderThatStopsAfter(String name, long millis) {
    Routine routine =
        client
            .election(name)
            .whileLeading(ME, led -> led.cancelled().compose(none -> cluster.delay(millis)));
    cluster.advance(500);
    return routine;
  }

  @Test
  void stuckRoutinesThatAreClosedOneByOneInAShutdownShareOneLimit() {
    announceStop();
    Routine first = leaderThatStopsAfter("a", YEAR);
    Routine prompt = leaderThatStopsAfter("b", 100);
    List<Routine> others =
        List.of(leaderThatStopsAfter("c", YEAR), leaderThatStopsAfter("d", YEAR));

    assertThat(cluster.millisUntil(first.close().otherwiseEmpty())).isBetween(29_999L, 30_100L);
    cluster.await(prompt.close());
    Future<Void> rest =
        others
            .get(0)
            .close()
            .eventually(() -> others.get(1).close())
            .eventually(() -> client.close());

    assertThat(cluster.millisUntil(rest.otherwiseEmpty())).isLessThan(1_100);
    assertThat(kindOf(rest)).isEqualTo("timeout");
  }

  @Test
  void onlyTheTimeSpentWaitingCountsAndOverdueWorkKeepsItsLock() {
    Routine slow = leaderThatStopsAfter("a", 20_000);
    Routine stuck = leaderThatStopsAfter("n", YEAR);
    Future<Void> successor = successor(Kind.LEADER);
    announceStop();

    cluster.await(slow.close());
    cluster.advance(40_000);
    assertThat(cluster.millisUntil(stuck.close().otherwiseEmpty())).isBetween(9_900L, 10_100L);
    cluster.advance(40_000);

    assertThat(successor.isComplete()).isFalse();
    assertThat(cluster.millisUntil(client.close())).isLessThan(100);
  }

  @Test
  void aRunningApplicationGivesEachCloseTheFullTime() {
    assertThat(kindOf(leaderThatStopsAfter("a", YEAR).close())).isEqualTo("timeout");
    cluster.await(leaderThatStopsAfter("b", 25_000).close());
    cluster.await(leaderThatStopsAfter("c", 25_000).close());
  }

  private void announceStop() {
    InternalClient.of(client).calls().announceClose();
  }

  private static Future<Void> suspend(Routine routine) {
    return ((RoutineLoop) routine).stopWork();
  }

  @Test
  void stuckRoutinesThatAreClosedOneByOneOutsideAShutdownEachGetTheirTime() {
    List<Routine> stuck = List.of(leaderThatStopsAfter("a", YEAR), leaderThatStopsAfter("b", YEAR));

    for (Routine routine : stuck) {
      assertThat(cluster.millisUntil(routine.close().otherwiseEmpty())).isBetween(29_999L, 30_100L);
    }
  }

  @Test
  void nothingWaitsTwiceForTheSameWork() {
    Routine stuck = leaderThatStopsAfter("n", YEAR);
    Future<Void> successor = successor(Kind.LEADER);
    suspend(stuck);
    cluster.advance(20_000);

    assertThat(cluster.millisUntil(stuck.close().otherwiseEmpty())).isBetween(9_900L, 10_100L);
    assertThat(cluster.millisUntil(stuck.close().otherwiseEmpty())).isLessThan(100);
    cluster.advance(60_000);
    assertThat(successor.isComplete()).as("overdue work keeps its lock").isFalse();
    assertThat(cluster.millisUntil(client.close())).isLessThan(100);
  }

  @Test
  void aSuspensionLeavesTheShutdownItsFullTime() {
    cluster.await(suspend(leaderThatStopsAfter("a", 25_000)));
    leaderThatStopsAfter("b", 25_000);

    assertThat(cluster.millisUntil(client.close())).isBetween(25_000L, 26_000L);
  }

  @Test
  void theTimeoutOfAJobDoesNotStartItsDeadline() {
    Routine job =
        client
            .job("n", new JobOptions().setPeriodMillis(YEAR).setTimeoutMillis(1_000))
            .schedule(run -> work.future());
    cluster.advance(20_000);

    assertThat(cluster.millisUntil(job.close().otherwiseEmpty())).isBetween(29_999L, 30_100L);
  }

  @Test
  void anOverdueCloseDoesNotShortenTheTimeOfAnUnrelatedVerticle() {
    begin(Kind.LOCK, client);
    Future<Void> successor = successor(Kind.LOCK);
    assertThat(kindOf(leaderThatStopsAfter("a", YEAR).close())).isEqualTo("timeout");

    Future<Void> undeployed = verticle.undeploy();
    cluster.advance(25_000);

    assertThat(undeployed.isComplete()).isFalse();
    assertThat(successor.isComplete()).isFalse();
  }

  @ParameterizedTest
  @EnumSource
  void aSpentBudgetEndsTheWaitOfAnUndeploymentButNotItsLock(Kind kind) {
    begin(kind, client);
    Future<Void> successor = successor(kind);
    announceStop();
    assertThat(kindOf(leaderThatStopsAfter("a", YEAR).close())).isEqualTo("timeout");

    assertThat(cluster.millisUntil(verticle.undeploy())).isBetween(900L, 1_100L);
    assertThat(cluster.millisUntil(successor)).isBetween(38_900L, 39_500L);
  }

  private String kindOf(Future<?> call) {
    return ((BalsaException) cluster.failure(call)).kind();
  }

  @ParameterizedTest
  @EnumSource
  void workThatStartsAfterAnOverdueUndeploymentGetsItsFullTime(Kind kind) {
    SimVerticle previous = cluster.verticle();
    previous.call(() -> client.withLock("stuck", held -> Promise.promise().future()));
    cluster.advance(1_000);
    assertThat(cluster.millisUntil(previous.undeploy())).isBetween(29_999L, 30_100L);

    begin(kind, client);

    assertThat(cluster.millisUntil(verticle.undeploy())).isBetween(29_999L, 30_100L);
  }
}
