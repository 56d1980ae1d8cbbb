package io.balsa.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.RefusedException;
import io.balsa.client.Registration;
import io.balsa.client.ServiceInstance;
import io.balsa.client.core.ClientContext;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.lease.Leases;
import io.balsa.client.link.Channel;
import io.balsa.client.watch.BadValues;
import io.balsa.client.watch.Watches;
import io.balsa.kit.LogLines;
import io.balsa.kit.Seed;
import io.balsa.protocol.RequestKind;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a registration notices its deletion while the members have no room for watches. */
class RegistrationPollingTest {
  private static final long POLL_MILLIS = 1_500;
  private static final String KEY = "balsa/service/web/web-0";

  private final ClientCluster cluster = new ClientCluster(Seed.of(RegistrationPollingTest.class));
  private final FaultyLink link = cluster.faultyLink();
  private final BalsaClient other = cluster.client();

  @BeforeEach
  void refuseWatches() {
    link.noRoomForWatches = new RefusedException(429, "too-many-requests", "too many watches");
  }

  private Registration register(BalsaClient client, String host) {
    ServiceInstance instance = new ServiceInstance("web-0", host, 80, new JsonObject());
    return cluster.await(client.service("web").register(instance, 60));
  }

  private List<String> hosts() {
    return cluster.await(other.service("web").instances()).stream()
        .map(ServiceInstance::host)
        .toList();
  }

  @Test
  void aDeletedInstanceComesBackEachTime() {
    register(cluster.client(link), "a");

    for (int i = 0; i < 3; i++) {
      cluster.advance(10_000);
      assertThat(cluster.await(other.delete(KEY)).deleted()).isOne();
      cluster.advance(POLL_MILLIS);

      assertThat(hosts()).containsExactly("a");
    }
  }

  @Test
  void pollingWritesNothingAndEndsWhenThereIsRoomAgain() {
    register(cluster.client(link), "a");
    cluster.advance(60_000);
    assertThat(link.reads.get()).isBetween(45, 100);

    link.noRoomForWatches = null;
    cluster.advance(10_000);
    int reads = link.reads.get();
    cluster.advance(60_000);

    assertThat(link.reads.get()).isEqualTo(reads);
    assertThat(link.openWatches()).isOne();
    assertThat(cluster.await(other.get(KEY)).version()).isOne();
  }

  @Test
  void aReplacedInstanceComesBackOnlyAfterItsSuccessorHasLeft() {
    register(cluster.client(link), "old");
    Registration successor = register(other, "new");
    cluster.advance(60_000);
    assertThat(hosts()).containsExactly("new");

    cluster.await(successor.deregister());
    cluster.advance(POLL_MILLIS);

    assertThat(hosts()).containsExactly("old");
  }

  @Test
  void aUserThatMayNotReadStopsPollingAndWritesNothing() {
    RefusedException denied = new RefusedException(403, "permission-denied", "no");
    RefusingLink writeOnly =
        new RefusingLink(link, (kind, document) -> kind == RequestKind.TXN ? denied : null);
    try (LogLines log = LogLines.of(KeptKey.class.getPackage())) {
      register(cluster.client(writeOnly), "a");
      cluster.advance(60_000);

      assertThat(cluster.await(other.get(KEY)).version()).isOne();
      assertThat(log.count("WARN", "a deletion will go unnoticed")).isOne();
    }
  }

  @Test
  void aDiscoveryRecordNoticesThatAnotherClientHasUnpublishedIt() {
    ClientContext context = new ClientContext(cluster.scheduler());
    Watches watches = new Watches(new Channel(context, link, link), new BadValues());
    Promise<Void> unpublished = Promise.promise();
    KeptKey key =
        KeptKey.ofRecord(
            watches,
            new Leases(context, link),
            "k",
            Buffer.buffer("a record"),
            60,
            unpublished::complete);
    cluster.await(context.call(key::create));
    cluster.advance(60_000);
    assertThat(unpublished.future().isComplete()).isFalse();

    cluster.await(other.delete("k"));

    assertThat(cluster.millisUntil(unpublished.future())).isLessThan(POLL_MILLIS);
  }
}
