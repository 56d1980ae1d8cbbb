package io.balsa.client.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.KeyValue;
import io.balsa.client.LockOptions;
import io.balsa.client.RangeOptions;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.spi.InternalClient;
import io.balsa.kit.Seed;
import io.balsa.protocol.RequestKind;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests many requests of one client for one lock: how they enter the queue, give up, and pass on
 * their queue entries.
 */
class CrowdsTest {
  private static final LockOptions PLAIN = new LockOptions();
  private static final Future<Void> NOW = Future.succeededFuture();

  private final ClientCluster cluster = new ClientCluster(Seed.of(CrowdsTest.class));
  private final FaultyLink link = cluster.faultyLink();
  private final InternalClient client = InternalClient.of(cluster.client(link));
  private final InternalClient other = InternalClient.of(cluster.client());

  private static LockOptions within(long millis) {
    return new LockOptions().setWaitMillis(millis);
  }

  private static List<Future<BalsaLock>> burst(int size, Supplier<Future<BalsaLock>> request) {
    return Stream.generate(request).limit(size).toList();
  }

  private List<String> outcomes(List<Future<BalsaLock>> requests) {
    cluster.millisUntil(Future.join(requests));
    return requests.stream().map(each -> each.succeeded() ? "held" : kind(each)).toList();
  }

  private String kind(Future<?> failing) {
    return ((BalsaException) cluster.failure(failing)).kind();
  }

  private List<KeyValue> keys() {
    RangeOptions all = new RangeOptions().setPrefix(Buffer.buffer("balsa/"));
    return cluster.await(other.range(all)).items();
  }

  @Test
  void theNextRequestInheritsThePlaceOfOneThatGivesUp() {
    BalsaLock first = cluster.await(other.lock("job"));
    Future<BalsaLock> leaver = client.lock("job", within(500).setHolder("leaver"));
    Future<BalsaLock> heir = client.lock("job", new LockOptions().setHolder("heir"));
    cluster.advance(100);
    Future<BalsaLock> later = other.lock("job");

    assertThat(kind(leaver)).isEqualTo("lock-timeout");
    cluster.await(first.unlock());

    BalsaLock held = cluster.await(heir);
    assertThat(held.fencingToken()).isEqualTo(first.fencingToken() + 1);
    assertThat(cluster.await(other.get(held.key())).text()).isEqualTo("heir");
    assertThat(later.isComplete()).isFalse();
  }

  @Test
  void aCandidateDoesNotInheritTheKeyOfAnother() {
    cluster.await(other.election("e").campaign(Buffer.buffer("leader")));
    Future<?> leaver = client.election("e").campaign(Buffer.buffer("leaver"), within(100));
    client.election("e").campaign(Buffer.buffer("next"));

    cluster.failure(leaver);
    cluster.advance(100);

    assertThat(keys()).extracting(KeyValue::text).containsExactlyInAnyOrder("leader", "next");
  }

  @Test
  void aReaderDoesNotInheritItsWayPastAWriter() {
    BalsaLock first = cluster.await(other.lock("rw"));
    Future<BalsaLock> leaver = client.readLock("rw", within(100));
    Future<BalsaLock> writer = client.lock("rw");
    Future<BalsaLock> reader = client.readLock("rw", PLAIN);

    cluster.failure(leaver);
    cluster.await(first.unlock());

    cluster.await(writer);
    assertThat(reader.isComplete()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBusyClientWithAWaitingTimeHasItsTurns(boolean alsoReads) {
    for (int i = 0; i < 4; i++) {
      lockAgainAndAgain(InternalClient.of(cluster.distantClient(20)));
    }
    List<Future<BalsaLock>> requests = new ArrayList<>();
    for (int i = 0; i < 120; i++) {
      LockOptions timed = within(3_000).setHolder("request " + i);
      requests.add(
          (alsoReads && i % 2 == 0 ? client.readLock("job", timed) : client.lock("job", timed))
              .onSuccess(held -> cluster.delay(50).onSuccess(none -> held.unlock())));
      cluster.advance(125);
    }

    // It takes a third of a second for all five clients to hold the lock once.
    assertThat(requests.subList(60, 90)).filteredOn(Future::succeeded).hasSizeGreaterThan(4);
  }

  private void lockAgainAndAgain(InternalClient steady) {
    steady.withLock("job", held -> cluster.delay(50)).onSuccess(none -> lockAgainAndAgain(steady));
  }

  @Test
  void readersBehindAWriterHoldTogetherBeforeItsNextWrite() {
    BalsaLock writer = cluster.await(other.lock("rw"));
    List<Future<BalsaLock>> readers = burst(40, () -> client.readLock("rw", PLAIN));
    cluster.advance(100);
    Future<BalsaLock> next = other.lock("rw");

    cluster.await(writer.unlock());

    assertThat(outcomes(readers)).containsOnly("held");
    assertThat(readers.stream().map(each -> each.result().fencingToken())).doesNotHaveDuplicates();
    assertThat(next.isComplete()).isFalse();
  }

  @Test
  void nobodyIsRefusedWhileNobodyIsAheadHoweverShortTheWait() {
    InternalClient far = InternalClient.of(cluster.distantClient(200));

    assertThat(outcomes(burst(400, () -> far.readLock("rw", within(1))))).containsOnly("held");
    assertThat(outcomes(burst(400, () -> far.permit("s", 400, within(1))))).containsOnly("held");
    assertThat(outcomes(burst(1, () -> far.lock("job", within(1))))).containsOnly("held");
  }

  @Test
  void aBurstOfAttemptsTakesThePermitsAndWritesNothingElse() {
    List<String> outcomes =
        outcomes(burst(1_000, () -> client.permitRequest("s", 10, PLAIN).hold(NOW)));

    assertThat(outcomes.subList(0, 10)).containsOnly("held");
    assertThat(outcomes.subList(10, 1_000)).containsOnly("lock-timeout");
    assertThat(link.sent(RequestKind.TXN)).isEqualTo(10);
    assertThat(link.sent(RequestKind.RANGE)).isLessThanOrEqualTo(4);
  }

  @Test
  void aBurstOfAttemptsAtATakenLockCostsTwoRequests() {
    cluster.await(other.lock("job"));

    assertThat(outcomes(burst(1_000, () -> client.lockRequest("job", false, PLAIN).hold(NOW))))
        .containsOnly("lock-timeout");
    assertThat(link.sent(RequestKind.TXN)).isEqualTo(2);
  }

  @Test
  void anAttemptIsNotRefusedByAnAnswerFromBeforeIt() {
    BalsaLock first = cluster.await(other.lock("job"));
    link.holdAnswers();
    Future<BalsaLock> early = client.lockRequest("job", false, PLAIN).hold(NOW);
    cluster.advance(100);
    cluster.await(first.unlock());
    Future<BalsaLock> late = client.lockRequest("job", false, PLAIN).hold(NOW);

    link.releaseAnswers();

    assertThat(outcomes(List.of(early, late))).containsExactly("lock-timeout", "held");
  }

  @Test
  void inAnOutageNoAttemptIsToldThatSomebodyIsAhead() {
    link.allWrites(FaultyLink.Fault.NO_ANSWER);

    assertThat(outcomes(burst(3, () -> client.lockRequest("job", false, PLAIN).hold(NOW))))
        .containsOnly("timeout");
  }

  @Test
  void aDowngradedWriterLetsReadersInUpToTheNextWriter() {
    BalsaLock writer = cluster.await(client.lock("rw"));
    Future<BalsaLock> reader = other.readLock("rw", PLAIN);
    cluster.advance(100);
    Future<BalsaLock> nextWriter = cluster.client().lock("rw");
    cluster.advance(100);
    Future<BalsaLock> lateReader = cluster.client().readLock("rw", PLAIN);

    cluster.await(writer.downgrade());

    cluster.await(cluster.await(reader).unlock());
    cluster.advance(1_000);
    assertThat(nextWriter.isComplete()).isFalse();
    assertThat(lateReader.isComplete()).isFalse();
    cluster.await(writer.unlock());
    cluster.await(cluster.await(nextWriter).unlock());
    cluster.await(cluster.await(lateReader).unlock());
    assertThat(keys()).isEmpty();
  }

  @Test
  void aDowngradedWriterThatLosesItsKeyLeavesNoMark() {
    cluster.await(client.lock("keeps-the-lease"));
    BalsaLock writer = cluster.await(client.lock("rw"));
    cluster.await(writer.downgrade());
    cluster.await(cluster.await(other.lockRequest("rw", true, PLAIN).hold(NOW)).unlock());

    cluster.await(other.delete(writer.key()));

    assertThat(kind(writer.ended())).isEqualTo("lock-lost");
    assertThat(kind(writer.downgrade())).isEqualTo("lock-lost");
    cluster.await(other.lock("rw", within(1_000)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWaiterForAPermitWatchesTheQueueOnlyIfItsLongPollIsRefused(boolean isRefused) {
    link.refusesLongPolls = isRefused;
    List<Future<BalsaLock>> holders = burst(3, () -> other.permit("s", 3, PLAIN));
    assertThat(outcomes(holders)).containsOnly("held");
    assertThat(kind(client.permit("s", 3, within(100)))).isEqualTo("lock-timeout");
    Future<BalsaLock> waiter = client.permit("s", 3, PLAIN);
    cluster.advance(10_000);
    assertThat(waiter.isComplete()).isFalse();
    assertThat(link.openWatches()).isEqualTo(isRefused ? 1 : 0);

    cluster.await(holders.get(1).result().unlock());

    assertThat(cluster.millisUntil(waiter)).isLessThan(100);
    assertThat(waiter.succeeded()).isTrue();
    assertThat(link.sent(RequestKind.RANGE) > 0).isEqualTo(isRefused);
  }

  @Test
  void aWaitingReaderLearnsAtOnceThatItsKeyWasDeleted() {
    cluster.await(other.lock("rw"));
    Future<BalsaLock> reader = client.readLock("rw", PLAIN);
    cluster.advance(100);

    keys().stream()
        .filter(key -> key.keyText().endsWith("-read"))
        .forEach(key -> cluster.await(other.delete(key.keyText())));

    assertThat(cluster.millisUntil(reader)).isLessThan(100);
    assertThat(kind(reader)).isEqualTo("lock-lost");
  }

  @Test
  void manyReadersOfOneClientShareOneWatch() {
    cluster.await(other.lock("rw"));

    burst(100, () -> client.readLock("rw", PLAIN));
    cluster.advance(1_000);

    assertThat(link.sent(RequestKind.LOCK_WAIT)).isZero();
    assertThat(link.openWatches()).isEqualTo(1);
  }

  @Test
  void attemptsBesideManyHoldersTakeExactlyTheFreePermits() {
    assertThat(outcomes(burst(97, () -> other.permit("s", 100, PLAIN)))).containsOnly("held");

    assertThat(outcomes(burst(5, () -> client.permitRequest("s", 100, PLAIN).hold(NOW))))
        .containsExactly("held", "held", "held", "lock-timeout", "lock-timeout");
  }

  /** The attempt reads only some keys of the queue, so each position of the writer is tried. */
  @ParameterizedTest
  @ValueSource(ints = {0, 30, 31, 32, 40})
  void anAttemptBesideManyReadersSeesWhetherTheWriterHasDowngraded(int readersBeforeByName) {
    cluster.await(other.put("balsa/lock/rw/m", Buffer.buffer()));
    for (int i = 0; i < 40; i++) {
      String name = (i < readersBeforeByName ? "a" : "z") + i + "-read";
      cluster.await(other.put("balsa/lock/rw/" + name, Buffer.buffer()));
    }
    assertThat(kind(client.lockRequest("rw", true, PLAIN).hold(NOW))).isEqualTo("lock-timeout");
    assertThat(keys()).hasSize(41);

    cluster.await(other.put("balsa/lock/rw/m-read", Buffer.buffer()));

    cluster.await(client.lockRequest("rw", true, PLAIN).hold(NOW));
  }

  @Test
  void aPermitCannotBeDowngraded() {
    assertThat(kind(cluster.await(client.permit("s", 1, PLAIN)).downgrade())).isEqualTo("invalid");
  }
}
