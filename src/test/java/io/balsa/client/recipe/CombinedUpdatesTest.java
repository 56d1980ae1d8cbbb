package io.balsa.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.LockOptions;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.SharedValue;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.faulty.FaultyLink.Fault;
import io.balsa.client.spi.InternalClient;
import io.balsa.kit.Seed;
import io.balsa.sim.ClientCluster;
import io.balsa.sim.SimVerticle;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how one client combines its updates of a typed value, in virtual time. */
class CombinedUpdatesTest {
  private static final String KEY = "balsa/count";
  private static final Executor HANGING = _ -> {};

  private final ClientCluster cluster = new ClientCluster(Seed.of(CombinedUpdatesTest.class));
  private final FaultyLink link = cluster.faultyLink();
  private final BalsaClient client = cluster.client(link);
  private final TypedValue<Integer> count = countOf(client);

  private static TypedValue<Integer> countOf(BalsaClient client) {
    return InternalClient.of(client).value(KEY, Integer.class, 0);
  }

  private Future<Integer> increment() {
    return count.update(old -> old + 1);
  }

  private List<Future<Integer>> increments(int times) {
    return IntStream.range(0, times).mapToObj(_ -> increment()).toList();
  }

  /** Returns an executor on which a function seems to take the given time. */
  private Executor taking(long millis) {
    return function -> cluster.scheduler().after(millis, function);
  }

  private String kind(Future<?> call) {
    return ((BalsaException) cluster.failure(call)).kind();
  }

  private Future<Void> loop(SharedValue<Integer> value, int times) {
    return times == 0
        ? Future.succeededFuture()
        : value.update(old -> old + 1).compose(_ -> loop(value, times - 1));
  }

  @Test
  void aBurstTakesTwoWritesAndEachUpdateGetsItsOwnResult() {
    List<Future<Integer>> updates = increments(1_000);

    assertThat(updates.stream().map(cluster::await))
        .containsExactlyElementsOf(IntStream.rangeClosed(1, 1_000).boxed().toList());
    assertThat(cluster.await(client.get(KEY)).version()).isEqualTo(2);
  }

  @Test
  void threeClientsWithSixteenCallersEachNeedFewLogEntries() {
    List<TypedValue<Integer>> values =
        IntStream.range(0, 3).mapToObj(_ -> countOf(cluster.client())).toList();
    cluster.advance(10_000); // The members write entries of their own after their start.
    long entriesBefore = cluster.logEntries();

    cluster.await(
        Future.all(IntStream.range(0, 48).mapToObj(i -> loop(values.get(i % 3), 50)).toList()));

    double entries = (cluster.logEntries() - entriesBefore) / 2_400.0;
    assertThat(cluster.await(count.get())).isEqualTo(2_400);
    assertThat(entries).isLessThan(0.3);
  }

  @Test
  void anUpdateNeverSeesAValueThatWasReplacedBeforeItWasCalled() {
    TypedValue<Integer> distant = countOf(cluster.distantClient(400));
    cluster.await(distant.update(_ -> 0));
    Future<Integer> earlier = distant.update(old -> old);
    cluster.advance(250); // The response to its read is on the way.
    cluster.await(client.put(KEY, "7"));
    assertThat(earlier.isComplete()).isFalse();

    cluster.await(distant.update(_ -> 0));

    assertThat(cluster.await(count.get())).isZero();
  }

  @Test
  void aFailureOfAFunctionOrItsExecutorConcernsOnlyItsOwnUpdate() {
    RuntimeException thrown = new IllegalStateException("no");
    increment();
    Future<Integer> before = increment();
    Future<Integer> throwing =
        count.update(
            _ -> {
              throw thrown;
            });
    Future<Integer> rejected =
        count.update(
            old -> old + 100,
            _ -> {
              throw new RejectedExecutionException();
            });
    Future<Boolean> ofAnotherType = client.value(KEY, Boolean.class, false).update(old -> !old);
    Future<Integer> after = increment();

    assertThat(cluster.await(before)).isEqualTo(2);
    assertThat(cluster.failure(throwing)).isSameAs(thrown);
    assertThat(cluster.failure(rejected)).isInstanceOf(RejectedExecutionException.class);
    assertThat(kind(ofAnotherType)).isEqualTo("bad-value");
    assertThat(cluster.await(after)).isEqualTo(3);
  }

  record Old(int count) {}

  record New(int count, int step) {}

  @Test
  void eachFunctionRunsOnItsCallersContextWithItsOwnTypeAndDefaults() {
    SharedValue<Old> old = client.value(KEY, Old.class, new Old(1));
    SharedValue<New> newer = client.value(KEY, New.class, new New(0, 10));
    SimVerticle verticle = cluster.verticle();
    List<Boolean> inVerticle = new ArrayList<>();
    old.update(value -> value);

    Future<Old> first =
        old.update(
            value -> {
              inVerticle.add(verticle.isCurrent());
              return new Old(value.count() + 1);
            });
    Future<New> second =
        verticle.call(
            () ->
                newer.update(
                    value -> {
                      inVerticle.add(verticle.isCurrent());
                      return new New(value.count() + value.step(), 20);
                    }));

    assertThat(cluster.await(first)).isEqualTo(new Old(2));
    assertThat(cluster.await(second)).isEqualTo(new New(12, 20));
    assertThat(inVerticle).containsExactly(false, true);
    assertThat(cluster.await(client.get(KEY)).text()).isEqualTo("{\"count\":12,\"step\":20}");
  }

  @Test
  void aFunctionThatHangsFailsAloneAtItsDeadline() {
    long startMillis = cluster.millis();
    increment();
    Future<Integer> before = increment();
    Future<Integer> hanging = count.update(old -> old + 100, taking(70_000));
    Future<Integer> after = increment();

    assertThat(cluster.millisUntil(Future.all(before, after))).isLessThan(1_500);
    assertThat(cluster.failure(hanging))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("the function has not returned");
    assertThat(cluster.millis() - startMillis).isBetween(59_990L, 60_010L);
    cluster.advance(100_000);
    assertThat(cluster.await(increment())).isEqualTo(4);
  }

  @Test
  void aThousandFunctionsThatHangDoNotFailTheUpdateBehindThem() {
    IntStream.range(0, 1_000).forEach(_ -> count.update(old -> old + 100, HANGING));

    Future<Integer> behind = increment();

    assertThat(cluster.millisUntil(behind)).isLessThan(10_000);
    assertThat(behind.result()).isEqualTo(1);
  }

  @Test
  void aFunctionThatHangsDoesNotKeepTheLockFromOtherClients() {
    BalsaLock lock = cluster.await(lockOfTheValue());
    count.update(old -> old + 100, HANGING);
    cluster.advance(100);
    Future<Integer> other = countOf(cluster.client()).update(old -> old + 1);
    cluster.advance(100);

    lock.unlock();

    assertThat(cluster.millisUntil(other)).isBetween(900L, 1_500L);
    assertThat(other.result()).isEqualTo(1);
  }

  private Future<BalsaLock> lockOfTheValue() {
    return InternalClient.of(cluster.client())
        .lockAt(RecipeKeys.value(KEY), new LockOptions(), Promise.promise().future());
  }

  @Test
  void aSlowFunctionThatDelaysNobodyRunsOnce() {
    AtomicInteger runs = new AtomicInteger();

    assertThat(cluster.await(count.update(_ -> runs.incrementAndGet(), taking(50_000)))).isOne();
  }

  @Test
  void aSlowFunctionIsAppliedOnceAmongQuickOnes() {
    Future<Integer> slow = count.update(old -> old + 1_000, taking(10_000));
    List<Future<Integer>> quick = new ArrayList<>();
    while (!slow.isComplete()) {
      quick.add(increment());
      cluster.advance(200);
    }

    cluster.await(slow);
    cluster.await(Future.all(quick));
    assertThat(cluster.await(count.get())).isEqualTo(1_000 + quick.size());
  }

  @Test
  void anOverloadOfSlowFunctionsCostsRefusalsAndNoGoodput() {
    List<Future<Integer>> updates = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) { // For 150 s, four times as many as fit.
      updates.add(count.update(old -> old + 1, taking(200)));
      cluster.advance(50);
    }
    long inTime = updates.stream().filter(Future::succeeded).count();
    cluster.millisUntil(Future.join(updates));

    assertThat(inTime).isGreaterThan(700);
    assertThat(updates.stream().filter(Future::failed).map(this::kind))
        .containsOnly("lock-timeout");
    assertThat(updates.stream().filter(Future::succeeded)).hasSize(cluster.await(count.get()));
  }

  @Test
  void eachUpdateWaitsForItsTurnUntilItsOwnDeadline() {
    BalsaLock lock = cluster.await(lockOfTheValue());
    Future<Integer> early = increment();
    cluster.advance(20_000);
    Future<Integer> middle = increment();
    cluster.advance(20_000);
    Future<Integer> late = increment();

    assertThat(cluster.millisUntil(early)).isBetween(19_990L, 20_010L);
    assertThat(cluster.millisUntil(middle)).isBetween(19_990L, 20_010L);
    lock.unlock();

    assertThat(List.of(kind(early), kind(middle))).containsOnly("lock-timeout");
    assertThat(cluster.await(late)).isOne();
  }

  @Test
  void anUpdateThatMakesTheValueTooLargeFailsAlone() {
    SharedValue<String> text = client.value(KEY, String.class, "");
    List<Future<String>> updates =
        IntStream.range(0, 20)
            .mapToObj(i -> text.update(old -> old + "x".repeat(i == 7 ? 1 << 20 : 1)))
            .toList();

    cluster.millisUntil(Future.join(updates));

    assertThat(updates.stream().filter(Future::failed)).containsExactly(updates.get(7));
    assertThat(cluster.await(text.get())).hasSize(19);
  }

  @Test
  void aWriteWithAnUnknownOutcomeIsNotRepeatedAndConcernsOnlyItsChanges() {
    cluster.await(increment());
    count.update(old -> old);
    List<Future<Integer>> sent = increments(3);
    link.allWrites(Fault.NO_ANSWER);
    cluster.advance(40_000);
    Future<Integer> queued = increment();

    assertThat(sent.stream().map(cluster::failure))
        .allMatch(OutcomeUnknownException.class::isInstance);
    link.allWrites(Fault.NONE);

    assertThat(cluster.await(queued)).isEqualTo(5);
  }

  @Test
  void aFunctionThatHasRejectedAValueThatWasNeverStoredRunsAgain() {
    cluster.await(increment());
    count.update(old -> old);
    Future<Integer> refused = increment();
    Future<Integer> picky = count.update(old -> 10 / (2 - old));
    link.nextWrites(Fault.REFUSED);

    assertThat(kind(refused)).isEqualTo("no-leader");
    assertThat(cluster.await(picky)).isEqualTo(10);
  }

  @Test
  void theQueueHasABoundAndServesAllThatFit() {
    List<Future<Integer>> fitting = increments(Batcher.WAITING_MAX);

    assertThat(kind(increment())).isEqualTo("too-many-requests");
    assertThat(cluster.await(fitting.getLast())).isEqualTo(Batcher.WAITING_MAX);
  }

  @Test
  void aCloseRefusesTheWaitingUpdates() {
    cluster.await(lockOfTheValue());
    Future<Integer> atTheLock = increment();
    cluster.advance(100);
    Future<Integer> queued = increment();

    client.close();

    assertThat(cluster.millisUntil(Future.join(atTheLock, queued))).isLessThan(100);
    assertThat(List.of(kind(atTheLock), kind(queued))).containsOnly("client-closed");
  }
}
