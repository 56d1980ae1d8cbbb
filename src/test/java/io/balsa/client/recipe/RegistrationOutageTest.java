package io.balsa.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.KeyValue;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.ClientContext;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.lease.Leases;
import io.balsa.client.link.Channel;
import io.balsa.client.link.LeaseStatus;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.watch.BadValues;
import io.balsa.client.watch.Watches;
import io.balsa.kit.LogLines;
import io.balsa.kit.Seed;
import io.balsa.protocol.RequestKind;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests an instance and a discovery record whose lease is overdue. The test renews that lease
 * behind the client's back, as a stand-in for the leader's grace.
 */
class RegistrationOutageTest {
  private static final String KEY = "balsa/k";
  private static final long TTL_SECONDS = 10;

  private final ClientCluster cluster = new ClientCluster(Seed.of(RegistrationOutageTest.class));
  private final FaultyLink direct = cluster.faultyLink();
  private final BalsaClient other = cluster.client();
  private final ClientContext context = new ClientContext(cluster.scheduler());
  private final Promise<Void> unpublished = Promise.promise();
  private boolean isDown;
  private String clusterId = "first";

  private final class OutageLink implements Link {
    @Override
    public long timeoutMillis() {
      return direct.timeoutMillis();
    }

    @Override
    public <T> Future<T> send(LinkCall<T> call) {
      return isDown
          ? Future.failedFuture(new RefusedException(503, "no-leader", "no leader"))
          : direct.send(call).map(this::withClusterId);
    }

    @SuppressWarnings("unchecked")
    private <T> T withClusterId(T result) {
      return result instanceof LeaseStatus status
          ? (T) new LeaseStatus(status.info(), clusterId, status.keys())
          : result;
    }

    @Override
    public Future<OpenWatch> watch(WatchOptions options, WatchSink sink) {
      return direct.watch(options, sink);
    }

    @Override
    public Future<Void> close() {
      return direct.close();
    }
  }

  private KeptKey create(boolean isRecord) {
    Link link = new OutageLink();
    Watches watches = new Watches(new Channel(context, link, link), new BadValues());
    Leases leases = new Leases(context, link);
    Buffer value = Buffer.buffer("up");
    KeptKey key =
        isRecord
            ? KeptKey.ofRecord(watches, leases, KEY, value, TTL_SECONDS, unpublished::complete)
            : KeptKey.ofInstance(watches, leases, KEY, value, TTL_SECONDS);
    cluster.await(context.call(key::create));
    return key;
  }

  private KeyValue item() {
    return cluster.await(other.get(KEY));
  }

  private void stayDownFor(int seconds) {
    isDown = true;
    String lease = item().leaseId();
    for (int i = 0; i < seconds; i++) {
      cluster.await(direct.send(LinkCalls.keepAlive(lease)));
      cluster.advance(1_000);
    }
  }

  private void comeBack() {
    isDown = false;
    cluster.advance(3 * TTL_SECONDS * 1_000);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOutageChangesNothingAndIsLoggedOnce(boolean isRecord) {
    create(isRecord);
    long written = item().modRevision();
    try (LogLines log = LogLines.of(KeptKey.class.getPackage())) {
      stayDownFor(40);
      comeBack();

      assertThat(log.count("WARN", "cannot renew registration")).isOne();
    }
    assertThat(item().modRevision()).isEqualTo(written);
    assertThat(direct.sent(RequestKind.LEASE_REVOKE)).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aKeyComesBackIfOnlyItsClientWasCutOff(boolean isRecord) {
    create(isRecord);
    isDown = true;
    cluster.advance(20_000);
    assertThat(item()).isNull();

    comeBack();

    assertThat(item()).isNotNull();
    assertThat(unpublished.future().isComplete()).isFalse();
  }

  @Test
  void anUpdateFailsAfterATimeToLiveAndIsWrittenAfterTheOutage() {
    KeptKey key = create(false);
    long created = item().createRevision();
    isDown = true;

    Future<Void> updated = context.call(() -> key.set(Buffer.buffer("draining")));
    stayDownFor(12);

    assertThat(updated.failed()).isTrue();
    comeBack();
    assertThat(item().value()).hasToString("draining");
    assertThat(item().createRevision()).isEqualTo(created);
  }

  @Test
  void aRemovalSucceedsInALongOutageAndTakesEffectRightAfterIt() {
    KeptKey key = create(false);
    stayDownFor(15);

    cluster.await(context.call(key::remove));

    isDown = false;
    cluster.advance(1_500);
    assertThat(item()).isNull();
  }

  @Test
  void aRecordNoticesAfterTheOutageThatItWasUnpublished() {
    create(true);
    stayDownFor(15);
    cluster.await(other.delete(KEY));
    cluster.advance(2_000);

    comeBack();

    assertThat(unpublished.future().succeeded()).isTrue();
    assertThat(item()).isNull();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestoreRewritesTheKeyWithoutDeletingIt(boolean isRecord) {
    create(isRecord);
    KeyValue before = item();

    clusterId = "restored";
    comeBack();

    assertThat(item().modRevision()).isGreaterThan(before.modRevision());
    assertThat(item().createRevision()).isEqualTo(before.createRevision());
    assertThat(cluster.leaseCount()).isOne();
  }
}
