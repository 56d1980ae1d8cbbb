package io.balsa.client.lease;

import static io.balsa.protocol.RequestKind.LEASE_GRANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.PutOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.kit.Seed;
import io.balsa.sim.ClientCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests puts with a TTL, in virtual time. */
class ExpiringPutTest {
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
