package io.balsa.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.Latch;
import io.balsa.client.RefusedException;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.kit.Seed;
import io.balsa.protocol.RequestKind;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LatchTest {
  private final ClientCluster cluster = new ClientCluster(Seed.of(LatchTest.class));
  private final BalsaClient client = cluster.client();

  /** Returns a link whose long polls are refused, so that its client watches the latch. */
  private FaultyLink watchingLink() {
    FaultyLink link = cluster.faultyLink();
    link.refusesLongPolls = true;
    return link;
  }

  @Test
  void theWaitersOfAClientShareOneWaitWhichHearsOnlyOfTheOpening() {
    Latch latch = client.latch("shared");
    cluster.await(latch.trySet(20));
    FaultyLink link = cluster.faultyLink();
    Latch awaited = cluster.client(link).latch("shared");
    List<Future<Void>> waiting = Stream.generate(awaited::await).limit(50).toList();
    for (int i = 0; i < 19; i++) {
      cluster.await(latch.countDown());
    }
    assertThat(waiting).noneMatch(Future::isComplete);

    cluster.await(latch.countDown());

    assertThat(cluster.millisUntil(Future.all(waiting))).isLessThan(100);
    assertThat(waiting).allMatch(Future::succeeded);
    assertThat(link.sent(RequestKind.LOCK_WAIT)).isEqualTo(1);
    assertThat(link.openings).hasValue(0);
  }

  @Test
  void repeatedShortWaitsReuseOneLongPollAndLeaveNothingBehind() {
    cluster.await(client.latch("short").trySet(1));
    FaultyLink link = cluster.faultyLink();
    KeyLatch latch = (KeyLatch) cluster.client(link).latch("short");

    for (int i = 0; i < 10; i++) {
      assertThat(cluster.await(latch.await(cluster.delay(50)))).isFalse();
    }
    cluster.advance(10_000);

    assertThat(link.sent(RequestKind.LOCK_WAIT)).isEqualTo(1);
    assertThat(cluster.heldWaits()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWaiterThatGivesUpLeavesTheOthersWaiting(boolean watches) {
    cluster.await(client.latch("leave").trySet(1));
    KeyLatch latch =
        (KeyLatch) cluster.client(watches ? watchingLink() : cluster.link()).latch("leave");
    assertThat(cluster.await(latch.await(cluster.delay(50)))).as("alone").isFalse();
    Future<Void> patient = latch.await();
    assertThat(cluster.await(latch.await(cluster.delay(50)))).isFalse();
    cluster.advance(10_000);
    assertThat(patient.isComplete()).isFalse();

    cluster.await(client.latch("leave").countDown());

    cluster.await(patient);
  }

  @Test
  void anOpeningThatIsReportedLateReleasesNoWaiterOfTheNextRound() {
    Latch latch = client.latch("rounds");
    cluster.await(latch.trySet(1));
    FaultyLink link = watchingLink();
    Latch awaited = cluster.client(link).latch("rounds");
    Future<Void> early = awaited.await();
    cluster.until("it watches", () -> link.openWatches() == 1);
    link.isBehind = true;
    cluster.await(latch.countDown());
    cluster.await(latch.trySet(1));
    Future<Void> late = awaited.await();
    cluster.advance(100);

    link.catchUp();

    cluster.await(early);
    cluster.advance(1_000);
    assertThat(late.isComplete()).isFalse();
  }

  @Test
  void opensForAllWhoWaitWhenItIsCountedDown() {
    Latch latch = client.latch("all");
    assertThat(cluster.await(latch.count())).isZero();
    cluster.await(latch.await());
    assertThat(cluster.await(latch.countDown())).isZero();

    assertThat(cluster.await(latch.trySet(2))).isTrue();
    assertThat(cluster.await(latch.trySet(9))).isFalse();
    FaultyLink link = watchingLink();
    BalsaClient other = cluster.client(link);
    List<Future<Void>> waiting =
        List.of(latch.await(), other.latch("all").await(), other.latch("all").await());
    assertThat(cluster.await(latch.countDown())).isEqualTo(1);
    assertThat(cluster.await(latch.count())).isEqualTo(1);
    cluster.until("it watches", () -> link.openWatches() == 1);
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
    FaultyLink link = watchingLink();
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
    FaultyLink link = watchingLink();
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
    FaultyLink link = watchingLink();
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
  void aLongPollLetsThroughWhoWaitedThoughTheLatchIsSetAgainAtOnce() {
    Latch latch = client.latch("again");
    cluster.await(latch.trySet(1));
    Future<Void> waiting = cluster.distantClient(200).latch("again").await();
    cluster.until("it waits", () -> cluster.heldWaits() == 1);

    cluster.await(latch.countDown());
    assertThat(cluster.await(latch.trySet(5))).isTrue();

    cluster.await(waiting);
  }

  @Test
  void closingASessionEndsItsLongPollAtOnce() {
    cluster.await(client.latch("session").trySet(1));
    BalsaClient session = cluster.await(client.exactlyOnce(10));
    Future<Void> waiting = session.latch("session").await();
    cluster.until("it waits", () -> cluster.heldWaits() == 1);

    cluster.await(session.close());

    assertThat(waiting.cause()).hasFieldOrPropertyWithValue("kind", "client-closed");
  }

  @Test
  void whoWaitsHearsThatTheClientIsClosed() {
    cluster.await(client.latch("closed").trySet(1));
    FaultyLink link = watchingLink();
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
