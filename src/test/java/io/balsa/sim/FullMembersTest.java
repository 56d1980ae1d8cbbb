package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaLock;
import io.balsa.client.LockOptions;
import io.balsa.client.WatchOptions;
import io.balsa.client.WatchStream;
import io.balsa.kit.Seed;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a remote client whose link retries, while watches fill the share of every member. */
@Tag("extended")
class FullMembersTest {
  private final ClientCluster cluster = new ClientCluster(Seed.of(FullMembersTest.class));
  private final BalsaClient client = cluster.distantClient(10);
  private final List<BalsaClient> neighbours =
      cluster.cluster.running().stream().map(this::fill).toList();

  /** Opens watches with ever shorter keys, until the member has no room for the shortest. */
  private BalsaClient fill(SimMember member) {
    BalsaClient neighbour = cluster.client(cluster.linkTo(member));
    for (int length : new int[] {4_000, 1}) {
      Future<WatchStream> watch;
      do {
        watch = neighbour.watch(watchOf("k".repeat(length)));
        cluster.millisUntil(watch);
      } while (watch.succeeded());
      assertThat(watch.cause())
          .hasMessageContaining("too many watches")
          .extracting("kind")
          .isEqualTo("too-many-requests");
    }
    return neighbour;
  }

  private static WatchOptions watchOf(String key) {
    return new WatchOptions().setKey(Buffer.buffer("balsa/" + key));
  }

  @Test
  void aWaiterNoticesAFreeLockWithinTwoSeconds() {
    BalsaLock held = cluster.await(cluster.client().lock("n"));
    Future<BalsaLock> waiter = client.readLock("n", new LockOptions());
    cluster.advance(200);
    assertThat(waiter.isComplete()).isFalse();

    held.unlock();

    assertThat(cluster.millisUntil(waiter)).isLessThan(1_800);
    cluster.await(waiter);
  }

  @Test
  void theWatchOfAnApplicationIsRetriedUntilThereIsRoom() {
    Future<WatchStream> watch = client.watch(watchOf("mine"));
    cluster.advance(4_000);
    assertThat(watch.isComplete()).isFalse();

    neighbours.forEach(BalsaClient::close);

    cluster.await(watch);
  }
}
