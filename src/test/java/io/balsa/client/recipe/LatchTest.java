package io.balsa.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.Latch;
import io.balsa.client.RefusedException;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.kit.Seed;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LatchTest {
  private final ClientCluster cluster = new ClientCluster(Seed.of(LatchTest.class));
  private final BalsaClient client = cluster.client();

  @Test
  void opensForAllWhoWaitWhenItIsCountedDown() {
    Latch latch = client.latch("all");
    assertThat(cluster.await(latch.count())).isZero();
    cluster.await(latch.await());
    assertThat(cluster.await(latch.countDown())).isZero();

    assertThat(cluster.await(latch.trySet(2))).isTrue();
    assertThat(cluster.await(latch.trySet(9))).isFalse();
    FaultyLink link = cluster.faultyLink();
    BalsaClient other = cluster.client(link);
    List<Future<Void>> waiting =
        List.of(latch.await(), other.latch("all").await(), other.latch("all").await());
    assertThat(cluster.await(latch.countDown())).isEqualTo(1);
    assertThat(cluster.await(latch.count())).isEqualTo(1);
    cluster.until("it watches", () -> link.openWatches() == 2);
    assertThat(waiting).noneMatch(Future::isComplete);
    link.endWatches(false);

    assertThat(cluster.await(other.latch("all").countDown())).isZero();

    cluster.await(Future.all(waiting));
    assertThat(cluster.await(client.get("balsa/latch/all"))).isNull();
    assertThat(link.openWatches()).isZero();
    cluster.await(other.close());
  }

  @Test
  void theWatchIsClosedBeforeTheWaitEnds() {
    cluster.await(client.latch("order").trySet(1));
    FaultyLink link = cluster.faultyLink();
    BalsaClient other = cluster.client(link);
    Future<Integer> watchesAtTheEnd = other.latch("order").await().map(open -> link.openWatches());
    cluster.until("it watches", () -> link.openWatches() == 1);

    cluster.await(client.latch("order").countDown());

    assertThat(cluster.await(watchesAtTheEnd)).isZero();
    cluster.await(other.close());
  }

  @Test
  void aWaiterGoesOnWhenItsWatchIsCompacted() {
    cluster.await(client.latch("compacted").trySet(1));
    FaultyLink link = cluster.faultyLink();
    link.compacted = 1;
    BalsaClient other = cluster.client(link);
    Future<Void> opened = other.latch("compacted").await();
    cluster.until("it opens a watch", () -> link.openings.get() > 0);

    cluster.await(client.latch("compacted").countDown());

    cluster.await(opened);
    cluster.await(other.close());
  }

  @Test
  void letsThroughWhoWaitedThoughItIsClosedAgainAtOnce() {
    Latch latch = client.latch("again");
    cluster.await(latch.trySet(1));
    FaultyLink link = cluster.faultyLink();
    BalsaClient other = cluster.client(link);
    Future<Void> waiting = other.latch("again").await();
    cluster.until("it watches", () -> link.openWatches() == 1);
    link.refusesWatches = true;
    link.endWatches(false);

    cluster.await(latch.countDown());
    assertThat(cluster.await(latch.trySet(5))).isTrue();
    link.refusesWatches = false;

    cluster.await(waiting);
    cluster.await(other.close());
  }

  @Test
  void countsEachOfManyOnce() {
    Latch latch = client.latch("many");
    cluster.await(latch.trySet(40));
    List<Future<Long>> left = new ArrayList<>();
    BalsaClient other = cluster.client();
    for (int i = 0; i < 20; i++) {
      left.add(latch.countDown());
      left.add(other.latch("many").countDown());
    }

    cluster.await(Future.all(left));

    assertThat(left.stream().map(Future::result).sorted().toList())
        .isEqualTo(LongStream.range(0, 40).boxed().toList());
    cluster.await(latch.await());
    cluster.await(other.close());
  }

  @Test
  void whoWaitsHearsThatTheClientIsClosed() {
    cluster.await(client.latch("closed").trySet(1));
    FaultyLink link = cluster.faultyLink();
    BalsaClient other = cluster.client(link);
    Future<Void> waiting = other.latch("closed").await();
    cluster.until("it watches", () -> link.openWatches() == 1);

    cluster.await(other.close());

    assertThat(((RefusedException) cluster.failure(waiting)).kind()).isEqualTo("client-closed");
  }

  @Test
  void refusesWhatBreaksTheRules() {
    assertThat(((RefusedException) cluster.failure(client.latch("rules").trySet(0))).kind())
        .isEqualTo("invalid");
    assertThatThrownBy(() -> client.latch(""))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("latch name: found ''");
    cluster.await(client.put("balsa/latch/else", Buffer.buffer("x")));
    assertThat(((RefusedException) cluster.failure(client.latch("else").countDown())).kind())
        .isEqualTo("not-a-number");
  }
}
