package io.balsa.client.lock;

import static io.balsa.protocol.RequestKind.LEASE_GET;
import static io.balsa.protocol.RequestKind.LEASE_KEEP_ALIVE;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.Leadership;
import io.balsa.client.LockOptions;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.spi.InternalClient;
import io.balsa.kit.Seed;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests how many requests and timers an idle lock holder needs, and how soon it learns that it has
 * lost the lock.
 */
class HolderCheckTest {
  private static final LockOptions HOURS = new LockOptions().setTtlSeconds(10_000);
  // Too short for polling, but long enough for a slow turn of the simulated event loop.
  private static final long TOLD_MILLIS_MAX = 100;

  private final ClientCluster cluster = new ClientCluster(Seed.of(HolderCheckTest.class));
  private final FaultyLink link = cluster.faultyLink();
  private int timers;
  private final InternalClient client = cluster.client(link, () -> timers++);
  private final BalsaClient operator = cluster.client();

  /** Counts a client's activity. */
  private record Counts(int requests, int renewals, int timers) {}

  /**
   * Counts the client's activity during 20 idle seconds, in which a 10 s lease is renewed six
   * times.
   */
  private Counts whileIdle() {
    cluster.advance(1_500);
    Counts before = new Counts(link.sent(), link.sent(LEASE_KEEP_ALIVE), timers);
    cluster.advance(20_000);
    return new Counts(
        link.sent() - before.requests(),
        link.sent(LEASE_KEEP_ALIVE) - before.renewals(),
        timers - before.timers());
  }

  private BalsaLock watched() {
    BalsaLock lock = cluster.await(client.lock("job", HOURS));
    cluster.advance(2_000);
    assertThat(link.openWatches()).isEqualTo(1);
    return lock;
  }

  private String lossWithin(long millis, Future<Void> ended) {
    assertThat(cluster.millisUntil(ended)).isLessThan(millis);
    return ((BalsaException) ended.cause()).kind();
  }

  @Test
  void idleHoldersCostTheRenewalsOfTheirLease() {
    cluster.await(client.lock("job"));
    cluster.await(client.readLock("read", new LockOptions()));
    cluster.await(client.election("e").campaign(Buffer.buffer("me")));

    assertThat(whileIdle()).isEqualTo(new Counts(6, 6, 6));
  }

  @Test
  void aStandingLeaseWithALockCostsItsRenewals() {
    StandingLease lease = cluster.await(client.standingLease(10));
    cluster.await(lease.lock("balsa/lock/job/", 0, cluster.delay(1_000)));

    assertThat(whileIdle()).isEqualTo(new Counts(6, 6, 6));
  }

  @Test
  void aClientWithoutLocksCostsNothingOnceItsLeaseIsRevoked() {
    cluster.await(cluster.await(client.lock("job")).unlock());
    cluster.advance(10_000);

    assertThat(whileIdle()).isEqualTo(new Counts(0, 0, 0));
  }

  @Test
  void shortHoldsAreNeitherReadNorWatched() {
    for (int i = 0; i < 10; i++) {
      BalsaLock lock = cluster.await(client.lock("job"));
      cluster.advance(400);
      cluster.await(lock.unlock());
    }

    assertThat(link.sent(LEASE_GET)).isZero();
    assertThat(link.openings).hasValue(0);
  }

  @Test
  void manyHoldersShareTwoReadsASecondAndTakeNoWatches() {
    List<Future<BalsaLock>> locks =
        IntStream.range(0, 17).mapToObj(number -> client.lock("job" + number, HOURS)).toList();
    cluster.await(Future.all(locks));

    assertThat(whileIdle().requests()).isBetween(39, 41);
    assertThat(link.openings).hasValue(0);
    BalsaLock last = locks.get(16).result();
    cluster.await(operator.delete(last.key()));
    assertThat(lossWithin(1_000, last.ended())).isEqualTo("lock-lost");
  }

  @Test
  void aDeletionIsToldAtOnceAndSparesTheOtherHolders() {
    BalsaLock lock = watched();
    BalsaLock other = cluster.await(client.lock("other", HOURS));
    cluster.advance(2_000);

    cluster.await(operator.delete(lock.key()));

    assertThat(lossWithin(TOLD_MILLIS_MAX, lock.ended())).isEqualTo("lock-lost");
    assertThat(whileIdle()).isEqualTo(new Counts(0, 0, 0));
    assertThat(other.ended().isComplete()).isFalse();
  }

  @Test
  void aRevocationIsToldAtOnce() {
    BalsaLock lock = watched();

    cluster.await(link.expire(link.memory().leases().get(0)));

    assertThat(lossWithin(TOLD_MILLIS_MAX, lock.ended())).isEqualTo("lease-not-found");
  }

  @Test
  void aDeletionBeforeTheWatchIsInPlaceIsFound() {
    BalsaLock lock = cluster.await(client.lock("job", HOURS));
    link.openMillis = 200;
    cluster.advance(600);
    assertThat(link.sent(LEASE_GET)).isEqualTo(1);

    cluster.await(operator.delete(lock.key()));

    assertThat(lossWithin(1_000, lock.ended())).isEqualTo("lock-lost");
  }

  @Test
  void withoutAWatchTheLeaseIsPolled() {
    BalsaLock lock = watched();
    link.refusesWatches = true;
    link.endWatches(false);
    cluster.advance(5_000);

    cluster.await(operator.delete(lock.key()));

    assertThat(lossWithin(1_000, lock.ended())).isEqualTo("lock-lost");
  }

  @Test
  void aWatchThatHasEndedIsReplaced() {
    watched();
    link.endWatches(true);
    cluster.advance(1_000);

    assertThat(whileIdle()).isEqualTo(new Counts(0, 0, 0));
    assertThat(link.openWatches()).isEqualTo(1);
  }

  @Test
  void aLeaderThatProclaimsKeepsItsWatch() {
    Leadership leader = cluster.await(client.election("e").campaign(Buffer.buffer("me"), HOURS));
    cluster.advance(2_000);
    for (int i = 0; i < 10; i++) { // More than the window of a watch.
      cluster.await(leader.proclaim(Buffer.buffer("x".repeat(1_000))));
    }

    cluster.await(operator.delete(leader.key()));

    assertThat(lossWithin(TOLD_MILLIS_MAX, leader.ended())).isEqualTo("lock-lost");
    assertThat(link.openings).hasValue(1);
  }

  @Test
  void aReleaseClosesTheWatchEvenWhileItOpens() {
    cluster.await(watched().unlock());
    link.openMillis = 200;
    BalsaLock lock = cluster.await(client.lock("job", HOURS));
    cluster.advance(600);
    cluster.await(lock.unlock());
    cluster.advance(1_000);

    assertThat(link.openings).hasValue(2);
    assertThat(cluster.heldWaits()).isZero();
  }
}
