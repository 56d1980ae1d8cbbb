package io.balsa.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.client.Latch;
import io.balsa.client.Leadership;
import io.balsa.client.LockOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.Registration;
import io.balsa.client.ServiceInstance;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.kit.LogLines;
import io.balsa.kit.Seed;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that waiters make progress while the members have no room for their watches. */
class PollingFallbackTest {
  private static final long YEAR = 365 * 24 * 3_600_000L;
  private static final long POLL_MILLIS = 1_500;

  private final ClientCluster cluster = new ClientCluster(Seed.of(PollingFallbackTest.class));
  private final FaultyLink link = cluster.faultyLink();
  private final BalsaClient client = cluster.client(link);
  private final BalsaClient other = cluster.client();
  private final LogLines log = LogLines.of(Watches.class.getPackage());

  @AfterEach
  void closeLog() {
    log.close();
  }

  private void refuseWatches() {
    link.noRoomForWatches = new RefusedException(429, "too-many-requests", "too many watches");
  }

  /** Checks that the waiter waits until the release, and is served by its next poll. */
  private void assertServedAfter(Runnable release, Future<?> waiter) {
    cluster.advance(100_000);
    assertThat(waiter.isComplete()).isFalse();

    release.run();

    assertThat(cluster.millisUntil(waiter)).isLessThan(POLL_MILLIS);
    cluster.await(waiter);
    assertThat(log.count("WARN", "refuses watches", "too many watches")).isOne();
  }

  @Test
  void aLockIsHandedOver() {
    refuseWatches();
    BalsaLock held = cluster.await(other.lock("n"));

    assertServedAfter(held::unlock, client.lock("n"));
    assertThat(log.count("WARN")).isOne();
  }

  @Test
  void aReadLockIsHandedOver() {
    refuseWatches();
    BalsaLock held = cluster.await(other.lock("n"));

    assertServedAfter(held::unlock, client.readLock("n", new LockOptions()));
  }

  @Test
  void aPermitIsHandedOver() {
    refuseWatches();
    cluster.await(other.permit("n", 2, new LockOptions()));
    BalsaLock held = cluster.await(other.permit("n", 2, new LockOptions()));

    assertServedAfter(held::unlock, client.permit("n", 2, new LockOptions()));
  }

  @Test
  void aCandidateIsElectedAndObserved() {
    refuseWatches();
    Leadership first = cluster.await(other.election("n").campaign(Buffer.buffer("first")));
    List<String> leaders = new ArrayList<>();
    client
        .election("n")
        .observe()
        .exceptionHandler(failure -> leaders.add(failure.toString()))
        .handler(leader -> leaders.add(leader.value().toString()));

    assertServedAfter(first::resign, client.election("n").campaign(Buffer.buffer("second")));

    cluster.advance(POLL_MILLIS);
    assertThat(leaders).containsExactly("first", "second");
  }

  @Test
  void aLatchOpensAlthoughItIsSetAgainBetweenTwoPolls() {
    refuseWatches();
    Latch latch = other.latch("n");
    cluster.await(latch.trySet(1));

    assertServedAfter(
        () -> cluster.await(latch.countDown().compose(zero -> latch.trySet(1))),
        client.latch("n").await());
  }

  @Test
  void aJobIsTakenOver() {
    refuseWatches();
    Promise<Void> firstRun = Promise.promise();
    Promise<Void> secondRun = Promise.promise();
    other.job("n", YEAR).runIfDue(run -> firstRun.future());
    cluster.advance(1_000);
    client.job("n", YEAR).schedule(run -> Future.succeededFuture(secondRun.tryComplete()));

    assertServedAfter(() -> firstRun.fail("a bug"), secondRun.future());
  }

  @Test
  void aJobNoticesACommand() {
    refuseWatches();
    cluster.await(other.job("n").pause());
    Promise<Void> ran = Promise.promise();
    client.job("n", YEAR).schedule(run -> Future.succeededFuture(ran.tryComplete()));
    cluster.advance(60_000);

    cluster.await(other.job("n").resume());

    assertThat(cluster.millisUntil(ran.future())).isLessThan(5_500);
    assertThat(log.count("WARN")).isOne();
  }

  @Test
  void aWaiterPollsIfItsBrokenWatchCannotBeReopened() {
    link.refusesLongPolls = true; // Otherwise it would wait at the member, without a watch.
    BalsaLock held = cluster.await(other.lock("n"));
    Future<BalsaLock> waiter = client.readLock("n", new LockOptions());
    cluster.until("it watches", () -> link.openWatches() == 1);

    refuseWatches();
    link.endWatches(false);

    assertServedAfter(held::unlock, waiter);
  }

  @Test
  void aServiceObserverWaitsForRoomAndReportsWhatItHasMissed() {
    refuseWatches();
    Registration instance = cluster.await(other.service("n").register(new ServiceInstance("h", 1)));
    List<Object> sizes = new ArrayList<>();
    client
        .service("n")
        .observe()
        .exceptionHandler(sizes::add)
        .handler(all -> sizes.add(all.size()));
    cluster.advance(100_000);
    cluster.await(instance.deregister());

    link.noRoomForWatches = null;

    cluster.until("it has resumed", () -> sizes.size() > 1);
    assertThat(sizes).containsExactly(1, 0);
  }

  @Test
  void aWaiterRetriesItsWatchWhileMembersAreUnavailable() {
    link.noRoomForWatches = new RefusedException(503, "unavailable", "the member is stopping");
    Latch latch = other.latch("n");
    cluster.await(latch.trySet(1));
    Future<Void> opened = client.latch("n").await();
    cluster.advance(100_000);
    assertThat(opened.isComplete()).isFalse();

    cluster.await(latch.countDown());
    link.noRoomForWatches = null;

    cluster.await(opened);
    assertThat(log.count("WARN", "refuses watches")).isZero();
  }

  @Test
  void aHolderLearnsOfItsLoss() {
    refuseWatches();
    BalsaLock held = cluster.await(client.lock("n"));
    cluster.advance(60_000);

    cluster.await(other.delete(held.key()));

    assertThat(cluster.millisUntil(held.ended())).isLessThan(600);
    assertThat(held.ended().failed()).isTrue();
  }

  @Test
  void pollingIsPacedAndEndsWhenThereIsRoomAgain() {
    link.refusesLongPolls = true;
    refuseWatches();
    cluster.await(other.latch("n").trySet(1));
    Future<Void> opened = client.latch("n").await();
    cluster.advance(60_000);
    assertThat(link.reads.get()).isBetween(45, 100);

    link.noRoomForWatches = null;
    cluster.advance(10_000);
    int sent = link.sent();
    cluster.advance(60_000);

    assertThat(link.sent()).isEqualTo(sent);
    assertThat(link.openWatches()).isOne();
    cluster.await(other.latch("n").countDown());
    assertThat(cluster.millisUntil(opened)).isLessThan(100);
  }

  @Test
  void closingTheClientEndsAWaitThatPolls() {
    refuseWatches();
    cluster.await(other.latch("n").trySet(1));
    Future<Void> opened = client.latch("n").await();
    cluster.advance(10_000);

    client.close();

    assertThat(cluster.millisUntil(opened)).isLessThan(100);
    assertThat(opened.cause()).hasMessageContaining("closed");
  }
}
