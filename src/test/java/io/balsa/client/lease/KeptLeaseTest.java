package io.balsa.client.lease;

import static io.balsa.protocol.RequestKind.LEASE_KEEP_ALIVE;
import static io.balsa.protocol.RequestKind.LEASE_REVOKE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.Change;
import io.balsa.client.Lease;
import io.balsa.client.LockOptions;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.PutOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchOptions;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.kit.Seed;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeptLeaseTest {
  private final ClientCluster cluster = new ClientCluster(Seed.of(KeptLeaseTest.class));
  private final FaultyLink link = cluster.faultyLink();
  private final BalsaClient client = cluster.client(link);

  private long millisUntilRenewal(int number) {
    return cluster.millisUntil("renewal " + number, () -> link.sent(LEASE_KEEP_ALIVE) == number);
  }

  @Test
  void isRenewedEveryThirdOfItsTimeToLive() {
    client.lease(3);

    for (int number = 1; number <= 5; number++) {
      assertThat(millisUntilRenewal(number)).isBetween(999L, 1_000L);
    }
  }

  @Test
  void livesLongerThanItsTimeToLive() {
    Lease lease = cluster.await(client.lease(2));
    assertThat(lease.ttlSeconds()).isEqualTo(2);
    cluster.await(
        client.put("balsa/lives", Buffer.buffer(), new PutOptions().setLeaseId(lease.id())));

    cluster.advance(10_000);

    assertThat(cluster.await(client.get("balsa/lives"))).isNotNull();
    assertThat(lease.ended().isComplete()).isFalse();
    List<Change> changes = new ArrayList<>();
    cluster
        .await(client.watch(WatchOptions.ofKey("balsa/lives")))
        .handler(event -> changes.addAll(event.changes()));
    cluster.await(lease.revoke());
    cluster.until("the key is deleted", () -> changes.stream().anyMatch(Change::isDelete));
    cluster.await(lease.ended());
    cluster.await(lease.revoke());
  }

  @ParameterizedTest
  @EnumSource(names = {"NO_ANSWER", "NOT_SENT", "REFUSED"})
  void isLostWhenNoRenewalIsAnsweredForItsWholeTime(FaultyLink.Fault fault) {
    link.renewals = fault;
    Future<Lease> lease = client.lease(3);
    Future<Void> ended = lease.compose(Lease::ended);

    assertThat(cluster.millisUntil(ended)).isBetween(2_999L, 3_000L);

    assertThat(ended.cause()).isInstanceOf(OutcomeUnknownException.class);
    assertThat(((BalsaException) ended.cause()).kind()).isEqualTo("lease-lost");
    assertThat(link.sent(LEASE_KEEP_ALIVE)).as("attempts").isGreaterThan(4);
    cluster.await(lease.result().revoke());
  }

  @Test
  void countsFromWhenItWasAskedFor() {
    link.grantMillis = 400;
    link.renewals = FaultyLink.Fault.NOT_SENT;

    Future<Void> ended = client.lease(2).compose(Lease::ended);

    assertThat(cluster.millisUntil(ended)).isBetween(1_999L, 2_000L);
    assertThat(((BalsaException) ended.cause()).kind()).isEqualTo("lease-lost");
  }

  @Test
  void aGrantThatIsAnsweredJustBeforeItsDeadlineSucceeds() {
    link.grantMillis = 2_900; // The request timeout is 3 s.
    link.renewals = FaultyLink.Fault.NOT_SENT;
    Future<Lease> lease = client.lease(5);

    assertThat(cluster.millisUntil(lease)).isBetween(2_999L, 3_000L);

    link.renewals = FaultyLink.Fault.NONE;
    cluster.advance(20_000);
    assertThat(cluster.await(lease).ended().isComplete()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"2, false, 3000", "5, true, 5000"})
  void aSlowGrantWithoutARenewalCountsFromItsRequest(long ttl, boolean isUsed, long lostMillis) {
    link.grantMillis = 2_900;
    link.renewals = FaultyLink.Fault.NOT_SENT;
    Future<Lease> lease = client.lease(ttl);

    assertThat(cluster.millisUntil(lease.compose(Lease::ended))).isCloseTo(lostMillis, within(2L));
    assertThat(lease.succeeded()).isEqualTo(isUsed);
  }

  @Test
  void aLockWaitsForTheRenewalOfASlowGrantBeyondTheRequestTimeout() {
    link.grantMillis = 2_900;
    link.renewals = FaultyLink.Fault.NO_ANSWER;
    cluster.delay(3_500).onSuccess(none -> link.renewals = FaultyLink.Fault.NONE);

    BalsaLock lock = cluster.await(client.lock("slow", new LockOptions().setTtlSeconds(3)));

    cluster.advance(20_000);
    assertThat(lock.ended().isComplete()).isFalse();
  }

  @Test
  void aLockGivesUpASlowGrantThatIsNeverRenewed() {
    link.grantMillis = 2_900;
    link.renewals = FaultyLink.Fault.NOT_SENT;
    Future<BalsaLock> lock = client.lock("slow", new LockOptions().setTtlSeconds(3));

    assertThat(cluster.millisUntil(lock)).isBetween(5_600L, 5_900L);
    assertThat(((BalsaException) lock.cause()).kind()).isEqualTo("lease-lost");
  }

  @Test
  void survivesRenewalsThatFailForLessThanItsTime() {
    link.renewals = FaultyLink.Fault.REFUSED;
    Lease lease = cluster.await(client.lease(3));
    cluster.advance(2_600); // Attempts are at most 300 ms apart, so one more is in time.
    assertThat(link.sent(LEASE_KEEP_ALIVE)).isGreaterThan(2);

    link.renewals = FaultyLink.Fault.NONE;
    cluster.advance(6_000);

    assertThat(lease.ended().isComplete()).isFalse();
  }

  @Test
  void endsAtOnceWhenTheClusterDoesNotKnowIt() {
    Lease lease = cluster.await(client.lease(2));

    cluster.await(link.expire(lease.id()));

    Throwable failure = cluster.failure(lease.ended());
    assertThat(((RefusedException) failure).kind()).isEqualTo("lease-not-found");
    assertThat(link.sent(LEASE_KEEP_ALIVE)).isEqualTo(1);
  }

  @Test
  void isRevokedThoughTheFirstAnswersAreLost() {
    Lease lease = cluster.await(client.lease(10));
    link.nextWrites(
        FaultyLink.Fault.NOT_SENT, FaultyLink.Fault.REFUSED, FaultyLink.Fault.NO_ANSWER);

    cluster.await(lease.revoke());

    cluster.await(lease.ended());
    assertThat(link.sent(LEASE_REVOKE)).isEqualTo(4);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void isRevokedAfterAnOutageThoughLateRenewalsHaveKeptItAlive(boolean isRevokedByItsOwner) {
    KeptLease lease = leaseOfKey(30);
    link.renewals = FaultyLink.Fault.NO_ANSWER; // The cluster applies them.
    link.allWrites(FaultyLink.Fault.NOT_SENT);
    cluster.failure(isRevokedByItsOwner ? lease.revoke() : lease.ended());
    cluster.advance(10_000);
    assertThat(cluster.await(client.get("balsa/timed"))).isNotNull();

    link.allWrites(FaultyLink.Fault.NONE);

    cluster.advance(2_500);
    assertThat(cluster.await(client.get("balsa/timed"))).isNull();
    int revocations = link.sent(LEASE_REVOKE);
    cluster.advance(10_000);
    assertThat(link.sent(LEASE_REVOKE)).isEqualTo(revocations);
  }

  @Test
  void isRevokedWhenTheClientIsClosedAlsoIfItIsGrantedMeanwhile() {
    BalsaClient other = cluster.client();
    Lease lease = cluster.await(client.lease(1_000));
    cluster.await(
        client.put("balsa/closed", Buffer.buffer(), new PutOptions().setLeaseId(lease.id())));

    Future<Lease> late = client.lease(1_000);
    cluster.await(client.close());

    assertThat(cluster.await(other.get("balsa/closed"))).isNull();
    assertThat(((RefusedException) cluster.failure(late)).kind()).isEqualTo("client-closed");
    assertThat(link.memory().leases()).isEmpty();
    assertThat(((RefusedException) cluster.failure(client.lease(2))).kind())
        .isEqualTo("client-closed");
  }

  private KeptLease leaseOfKey(long ttlSeconds) {
    Lease lease = cluster.await(client.lease(ttlSeconds));
    cluster.await(
        client.put("balsa/timed", Buffer.buffer(), new PutOptions().setLeaseId(lease.id())));
    return (KeptLease) lease;
  }

  private void assertKeyIsDeletedBetween(long earliestMillis, long latestMillis) {
    BalsaClient other = cluster.client();
    cluster.advance(earliestMillis);
    assertThat(cluster.await(other.get("balsa/timed"))).isNotNull();
    cluster.advance(latestMillis - earliestMillis);
    assertThat(cluster.await(other.get("balsa/timed"))).isNull();
  }

  @Test
  void isRevokedAfterTheLatestDelayAndNoLongerRenewed() {
    KeptLease lease = leaseOfKey(10);

    lease.expireAfter(100);
    lease.expireAfter(6_500);

    assertKeyIsDeletedBetween(6_400, 6_600);
    assertThat(link.sent(LEASE_KEEP_ALIVE)).isZero();
  }

  @Test
  void outlivesItsClientUntilItsTimeToLiveOnceItHasADelay() {
    leaseOfKey(10).expireAfter(10_000);

    cluster.await(client.close());

    assertKeyIsDeletedBetween(9_800, 10_200);
  }

  @Test
  void canBeRevokedBeforeItsDelay() {
    KeptLease lease = leaseOfKey(10);
    lease.expireAfter(5_000);

    cluster.await(lease.revoke());

    assertThat(link.memory().leases()).isEmpty();
    cluster.advance(20_000);
    assertThat(link.sent(LEASE_REVOKE)).isEqualTo(1);
  }

  @Test
  void aTimeToLiveOfNoneIsRefused() {
    assertThat(((RefusedException) cluster.failure(client.lease(0))).kind()).isEqualTo("invalid");
  }
}
