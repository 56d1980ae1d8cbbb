package io.balsa.client.lease;

import static io.balsa.protocol.RequestKind.LEASE_GRANT;
import static io.balsa.protocol.RequestKind.PUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.PutOptions;
import io.balsa.client.PutResult;
import io.balsa.client.RefusedException;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.kit.Seed;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests puts with a TTL, in virtual time. */
class ExpiringPutTest {
  private static final long DAY_SECONDS = 86_400;

  private final ClientCluster cluster = new ClientCluster(Seed.of(ExpiringPutTest.class));
  private final FaultyLink link = cluster.faultyLink();
  private final BalsaClient client = cluster.client(link);
  private final BalsaClient other = cluster.client();

  private static PutOptions ttl(long seconds) {
    return new PutOptions().setTtlSeconds(seconds);
  }

  private void assertExpiresAfter(long millis) {
    cluster.advance(millis - 50);
    assertThat(cluster.await(other.get("balsa/k"))).isNotNull();
    cluster.advance(2_050);
    assertThat(cluster.await(other.get("balsa/k"))).isNull();
  }

  @Test
  void aKeyOutlivesItsClientUntilItsTimeToLive() {
    cluster.await(client.put("balsa/k", "v", new PutOptions(ttl(60).toJson())));
    cluster.await(client.close());

    assertExpiresAfter(60_000);
  }

  @Test
  void aKeyThatIsRewrittenOftenGetsItsWholeTimeAndFewLeases() {
    for (int i = 0; i < 500; i++) {
      cluster.advance(10);
      cluster.await(client.put("balsa/k", "v" + i, ttl(30)));
    }

    assertThat(link.sent(LEASE_GRANT)).isLessThan(12);
    assertExpiresAfter(30_000);
  }

  /** Waits for the request timeout, for which the cluster keeps a lease without keys. */
  private void awaitDrops() {
    cluster.advance(link.timeoutMillis() + 1_500);
  }

  @Test
  void aRewrittenKeyLeavesOneLeaseAndADeletedKeyNone() {
    int most = 0;
    for (int i = 0; i < 200; i++) {
      cluster.advance(1_100);
      cluster.await(client.put("balsa/k", "v" + i, ttl(DAY_SECONDS)));
      most = Math.max(most, cluster.leaseCount());
    }

    assertThat(most).isLessThanOrEqualTo((int) (link.timeoutMillis() / 1_000) + 2);
    awaitDrops();
    assertThat(cluster.leaseCount()).isOne();
    cluster.await(client.delete("balsa/k"));
    awaitDrops();
    assertThat(cluster.leaseCount()).isZero();
  }

  @Test
  void closedClientsAndRefusedPutsLeaveNoLease() {
    cluster.await(client.put("balsa/k", "permanent"));
    for (int i = 0; i < 20; i++) {
      BalsaClient brief = cluster.client();
      cluster.failure(brief.put("balsa/k", "v", ttl(DAY_SECONDS).setIfExists(false)));
      cluster.await(brief.put("balsa/other", "v", ttl(2 * DAY_SECONDS)));
      cluster.await(brief.close());
    }

    awaitDrops();

    assertThat(cluster.leaseCount()).isOne();
  }

  @Test
  void aLeaseWaitsForAPutThatNeedsMostOfALongTimeoutToArrive() {
    BalsaClient slow = cluster.slowClient(20_000, 55_000);
    long start = cluster.millis();

    cluster.await(slow.put("balsa/k", "v".repeat(675_000), ttl(DAY_SECONDS)));

    assertThat(cluster.millis() - start).isBetween(45_000L, 55_000L);
  }

  @Test
  void aLargeValueIsNotSentTwiceBecauseAnEarlierLeaseWasDropped() {
    BalsaClient slow = cluster.slowClient(100_000, 7_000);
    cluster.await(slow.put("balsa/k", "small", ttl(500)));
    cluster.await(slow.delete("balsa/k"));
    cluster.advance(5_000);

    cluster.await(slow.put("balsa/k", "v".repeat(300_000), ttl(495))); // It takes 4 s.

    assertThat(cluster.await(other.get("balsa/k")).value().length()).isEqualTo(300_000);
  }

  @Test
  void aUsersEmptyLeaseStays() {
    String lease = cluster.await(client.lease(3_600)).id();

    awaitDrops();

    cluster.await(client.put("balsa/k", "v", new PutOptions().setLeaseId(lease)));
    assertThat(cluster.leaseCount()).isOne();
  }

  /** Keys that expire at one time of day find leases that were granted for it long before. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void putsSucceedAfterAllLeasesThatTheyCouldShareWereDropped(boolean inSession) {
    BalsaClient writer = inSession ? cluster.await(client.exactlyOnce(600)) : client;
    long start = cluster.millis();
    cluster.await(writer.put("balsa/k", "its lease ends at 201 s", ttl(200)));
    cluster.advance(start + 500 - cluster.millis());
    cluster.await(writer.put("balsa/k", "its lease ends at 199.5 s", ttl(198)));
    cluster.await(writer.delete("balsa/k"));
    cluster.advance(start + 99_200 - cluster.millis());
    int grants = link.sent(LEASE_GRANT);
    int puts = link.sent(PUT);

    cluster.await(
        Future.all(
            Stream.of("k", "l", "m")
                .map(key -> writer.put("balsa/" + key, "v", ttl(100)))
                .toList()));

    assertThat(link.sent(PUT) - puts).as("two dropped leases and a new one").isEqualTo(9);
    assertThat(link.sent(LEASE_GRANT) - grants).isOne();
    assertExpiresAfter(100_000);
  }

  @Test
  void aPutSucceedsAfterTheSharedLeaseWasRevoked() {
    cluster.await(client.put("balsa/k", "old", ttl(30)));
    cluster.await(link.expire(cluster.await(other.get("balsa/k")).leaseId()));

    cluster.await(client.put("balsa/k", "new", ttl(30)));

    assertExpiresAfter(30_000);
  }

  @Test
  void theConditionsOfAPutStillApplyAlsoInASession() {
    BalsaClient session = cluster.await(client.exactlyOnce(10));
    cluster.await(session.put("balsa/k", "first", ttl(30).setIfExists(false)));

    assertThat(cluster.failure(session.put("balsa/k", "second", ttl(5).setIfModRevision(0L))))
        .isInstanceOfSatisfying(
            RefusedException.class,
            refusal -> assertThat(refusal.kind()).isEqualTo("precondition-failed"));
    assertExpiresAfter(30_000);
  }

  @Test
  void aPutIfMissingWhoseResponseIsLostIsNotRefusedBecauseOfItsOwnKey() {
    link.nextWrites(FaultyLink.Fault.NO_ANSWER);

    assertThat(cluster.failure(client.put("balsa/k", "v", ttl(60).setIfExists(false))))
        .isInstanceOf(OutcomeUnknownException.class);

    assertThat(cluster.await(other.get("balsa/k")).leaseId()).isNotNull();
  }

  @Test
  void aSessionFindsOutThatItsPutIfMissingHasWrittenTheKey() {
    BalsaClient session = cluster.await(client.exactlyOnce(30));
    link.nextWrites(FaultyLink.Fault.NO_ANSWER);

    PutResult put = cluster.await(session.put("balsa/k", "v", ttl(60).setIfExists(false)));

    assertThat(put.version()).isOne();
    assertThat(link.sent(PUT)).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -1, Long.MAX_VALUE})
  void anImpossibleTimeToLiveIsRefused(long seconds) {
    assertThat(cluster.failure(client.put("balsa/k", "v", ttl(seconds))))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("ttlSeconds: found " + seconds);
    assertThat(link.sent()).isZero();
  }

  @Test
  void aTimeToLiveTogetherWithALeaseIsRefused() {
    assertThat(cluster.failure(client.put("balsa/k", "v", ttl(5).setLeaseId("1f"))))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("and a lease");
  }
}
