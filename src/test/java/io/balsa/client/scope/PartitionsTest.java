package io.balsa.client.scope;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.ErrorKinds;
import io.balsa.client.KeyValue;
import io.balsa.client.PartitionScope;
import io.balsa.client.RangeOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.Routine;
import io.balsa.client.WatchOptions;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.spi.InternalClient;
import io.balsa.kit.LogLines;
import io.balsa.kit.Seed;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how instances share out partitions, in virtual time. */
class PartitionsTest {
  private final ClientCluster cluster = new ClientCluster(Seed.of(PartitionsTest.class));
  private final LogLines log = LogLines.of(RoutineLoop.class.getPackage());
  private final List<Integer> cancellations = new ArrayList<>(); // Of healthy partitions.
  private int starts;
  private int presences;
  private int presencesMin = Integer.MAX_VALUE; // After any deletion.

  private final class Instance {
    final FaultyLink link = cluster.faultyLink();
    final BalsaClient client = cluster.client(link);
    final Set<Integer> worked = new TreeSet<>();
    Function<PartitionScope, Future<Void>> work = PartitionScope::cancelled;
    Routine routine;

    Instance start(int count) {
      routine = client.partitions("feed", count).whileOwning(this::run);
      return this;
    }

    private Future<Void> run(PartitionScope scope) {
      starts++;
      worked.add(scope.partition());
      return work.apply(scope).andThen(none -> worked.remove(scope.partition()));
    }

    long untilItWorks(int partitions) {
      return cluster.millisUntil(partitions + " partitions", () -> worked.size() == partitions);
    }

    OptionalInt unworked() {
      return InternalClient.of(client).calls().routines().unworkedPartitions().get("feed");
    }

    int owned() {
      return InternalClient.of(client).calls().routines().ownedPartitions().get("feed");
    }
  }

  @AfterEach
  void closeLog() {
    log.close();
  }

  private Instance working(int count, int share) {
    Instance instance = new Instance().start(count);
    instance.untilItWorks(share);
    return instance;
  }

  // ---- Stopping and failing

  @Test
  void aStoppingInstanceHandsOverEachPartitionWhenItsWorkHasEnded() {
    Promise<Void> stubborn = Promise.promise();
    Instance first = new Instance();
    first.work = scope -> scope.partition() == 0 ? stubborn.future() : scope.cancelled();
    first.start(6).untilItWorks(6);
    Instance second = working(6, 3);

    Future<Void> closed = first.client.close();

    assertThat(second.untilItWorks(5)).isLessThan(500);
    cluster.advance(20_000);
    assertThat(second.worked).containsExactly(1, 2, 3, 4, 5);
    assertThat(second.unworked()).hasValue(1);
    assertThat(closed.isComplete()).isFalse();
    stubborn.complete();
    assertThat(second.untilItWorks(6)).isLessThan(200);
    assertThat(second.unworked()).hasValue(0);
    assertThat(log.find("WARN")).isEmpty();
  }

  @Test
  void aPartitionThatNobodyWorksIsReportedOnce() {
    Instance first = new Instance();
    first.work = scope -> Promise.<Void>promise().future();
    first.start(4).untilItWorks(4);

    Instance second = new Instance().start(4);
    cluster.advance(100_000);

    assertThat(second.unworked()).hasValue(2);
    assertThat(log.find("WARN"))
        .singleElement()
        .asString()
        .contains("partitions=feed unworked=2-3");
  }

  @Test
  void failedWorkIsRepeatedWithABackoffAndLeavesTheOtherPartitionsAlone() {
    List<Long> tokens = new ArrayList<>();
    Instance only = new Instance();
    only.work =
        scope -> {
          if (scope.partition() == 0) {
            return scope.cancelled();
          }
          tokens.add(scope.fencingToken());
          return Future.failedFuture("down");
        };

    only.start(2);
    cluster.advance(60_000);

    assertThat(tokens).hasSizeBetween(5, 9).isSorted().doesNotHaveDuplicates();
    assertThat(starts).isEqualTo(tokens.size() + 1);
    assertThat(only.unworked()).hasValue(1);
    assertThat(log.count("WARN", "work failed", "partitions=feed partition=1"))
        .isEqualTo(tokens.size());
  }

  // ---- Broken instances

  private Instance started(int count, Function<PartitionScope, Future<Void>> work) {
    Instance instance = new Instance();
    instance.work = work;
    return instance.start(count);
  }

  private static Future<Void> fail(PartitionScope scope) {
    return Future.failedFuture("partition " + scope.partition() + " has no database");
  }

  private static Future<Void> poll(PartitionScope unused) {
    return Future.succeededFuture();
  }

  /** Returns how long each withdrawal so far was meant to last. */
  private List<Long> absences() {
    return log.find("WARN", "keep failing", "partitions=feed").stream()
        .map(line -> Long.parseLong(line.replaceAll("\\D", "")))
        .toList();
  }

  private void countPresences(int count) {
    WatchOptions keys = WatchOptions.ofPrefix("balsa/partitions/feed/group/" + count + "/");
    cluster
        .await(cluster.client().watch(keys))
        .handler(
            event ->
                event
                    .changes()
                    .forEach(
                        change -> {
                          presences += change.isDelete() ? -1 : 1;
                          if (change.isDelete()) {
                            presencesMin = Math.min(presencesMin, presences);
                          }
                        }));
  }

  @Test
  @Tag("extended")
  void brokenInstancesLeaveTheirPartitionsToAHealthyOneUntilTheyAreMended() {
    List<Instance> broken =
        List.of(started(6, PartitionsTest::fail), started(6, PartitionsTest::fail));
    Instance healthy = working(6, 2);

    assertThat(healthy.untilItWorks(6)).isBetween(3_000L, 40_000L);
    cluster.advance(60_000);
    int fullSeconds = 0;
    for (int second = 0; second < 200; second++) {
      cluster.advance(1_000);
      fullSeconds += healthy.owned() == 6 ? 1 : 0;
    }

    assertThat(fullSeconds).isGreaterThan(120);
    assertThat(absences().getFirst()).isBetween(4_000L, 8_000L);
    assertThat(absences().getLast()).isBetween(16_000L, 32_000L);
    assertThat(log.find("WARN", "could not start")).isEmpty();
    broken.forEach(each -> each.work = PartitionScope::cancelled);
    cluster.advance(33_000);
    assertThat(broken).allMatch(each -> each.worked.size() == 2);
  }

  @Test
  @Tag("extended")
  void aLongPresenceResetsTheLengthOfTheAbsence() {
    working(2, 2);
    Instance flaky = started(2, PartitionsTest::fail);
    cluster.until("three withdrawals", () -> absences().size() == 3);

    Future<Void> relapse = cluster.delay(640_000);
    flaky.work = scope -> relapse.compose(none -> fail(scope));
    cluster.advance(640_000);
    cluster.until("another withdrawal", () -> absences().size() == 4);

    assertThat(absences().get(2)).isGreaterThanOrEqualTo(16_000);
    assertThat(absences().get(3)).isLessThanOrEqualTo(8_000);
  }

  @Test
  void workThatFailsOnlyAfterATimeoutCountsAsBroken() {
    Instance healthy = working(4, 4);
    started(
            4,
            scope ->
                Future.any(cluster.delay(60_000), scope.cancelled()).compose(none -> fail(scope)))
        .untilItWorks(2);

    assertThat(healthy.untilItWorks(4)).isLessThan(250_000);
  }

  @Test
  @Tag("extended")
  void rareFailuresOfAllPartitionsAddUpToNothing() {
    working(2, 2);
    started(2, scope -> cluster.delay(200_000).compose(none -> fail(scope)));

    cluster.until("the first failure", () -> log.count("WARN", "work failed") == 1);
    cluster.advance(4 * 202_000);

    assertThat(log.count("WARN", "work failed")).isEqualTo(5);
    assertThat(absences()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("extended")
  void aPoisonedPartitionAmongHealthyOnesMovesNothing(boolean polls) {
    Function<PartitionScope, Future<Void>> healthy =
        polls ? PartitionsTest::poll : PartitionScope::cancelled;
    for (int i = 0; i < 2; i++) {
      started(4, scope -> scope.partition() == 0 ? fail(scope) : healthy.apply(scope));
    }

    cluster.advance(200_000);

    assertThat(log.count("WARN", "work failed")).isGreaterThan(8);
    assertThat(absences()).isEmpty();
  }

  @Test
  @Tag("extended")
  void aPoisonedPartitionThatIsAWholeShareMovesWithAGrowingPause() {
    for (int i = 0; i < 2; i++) {
      started(2, scope -> scope.partition() == 0 ? fail(scope) : poll(scope));
    }

    for (int withdrawals : List.of(1, 2, 3, 4, 5)) {
      cluster.until("withdrawal " + withdrawals, () -> log.count("WARN all") == withdrawals);
    }

    assertThat(absences().getFirst()).isLessThanOrEqualTo(8_000);
    assertThat(absences()).anyMatch(millis -> millis >= 16_000);
  }

  /** Returns instances at rest, whose work fails for the poisoned partitions and otherwise runs. */
  private List<Instance> poisonedAtRest(int instances, int count, IntPredicate isPoisoned) {
    Promise<Void> poisoning = Promise.promise();
    Function<PartitionScope, Future<Void>> work =
        scope ->
            isPoisoned.test(scope.partition())
                ? Future.any(poisoning.future(), scope.cancelled()).compose(none -> fail(scope))
                : scope.cancelled().andThen(none -> cancellations.add(scope.partition()));
    List<Instance> all = IntStream.range(0, instances).mapToObj(i -> started(count, work)).toList();
    cluster.advance(3_000);
    cancellations.clear();
    poisoning.complete();
    return all;
  }

  @ParameterizedTest
  @CsvSource({"2, 2, 1", "3, 2, 1", "6, 3, 2"})
  @Tag("extended")
  void poisonedPartitionsNeverCancelAHealthyOneThatHasAnInstanceToItself(
      int instances, int count, int poisoned) {
    poisonedAtRest(instances, count, partition -> partition < poisoned);

    cluster.advance(200_000);

    assertThat(absences()).hasSizeGreaterThan(4);
    assertThat(cancellations).isEmpty();
  }

  @Test
  void instancesThatHaveWithdrawnReturnOneAtATimeWhenTheyAreNeeded() {
    countPresences(2);
    List<Instance> all = poisonedAtRest(4, 2, partition -> partition == 0);
    Instance healthy = all.stream().filter(each -> each.worked.contains(1)).findAny().orElseThrow();
    List<Instance> others = all.stream().filter(each -> each != healthy).toList();
    cluster.until("three withdrawals", () -> absences().size() == 3);
    all.forEach(each -> each.work = PartitionScope::cancelled);
    cluster.advance(35_000);

    assertThat(presences).isEqualTo(2);
    assertThat(others).allMatch(each -> each.unworked().equals(OptionalInt.of(0)));

    cluster.await(healthy.routine.close());
    cluster.advance(1_000);
    assertThat(presences).isEqualTo(2);
    assertThat(others).map(each -> each.worked.size()).containsExactlyInAnyOrder(0, 1, 1);

    others.forEach(each -> assertThat(cluster.millisUntil(each.routine.close())).isLessThan(500));
    cluster.advance(11_000); // The plan lasts until its writer's idle lease is revoked.
    RangeOptions keys = new RangeOptions().setPrefix(Buffer.buffer("balsa/partitions/"));
    assertThat(cluster.await(cluster.client().range(keys)).items()).isEmpty();
    assertThat(log.find("WARN", "could not start")).isEmpty();
  }

  @Test
  void anInstanceThatHasWithdrawnReturnsToKeepItsCountInEffect() {
    countPresences(2);
    List<Instance> all = poisonedAtRest(3, 2, partition -> partition == 0);
    cluster.until("a withdrawal", () -> absences().size() == 1);
    all.forEach(each -> each.work = PartitionScope::cancelled);
    cluster.advance(10_000);
    assertThat(presences).isEqualTo(2);

    for (int i = 0; i < 2; i++) {
      new Instance().start(3);
    }
    cluster.advance(1_000);

    assertThat(presences).isEqualTo(3);
  }

  @Test
  void anInstanceStaysIfItIsTheLastOrIfItsLeavingWouldChangeTheCount() {
    started(2, PartitionsTest::fail);
    cluster.advance(100_000);
    started(2, PartitionScope::cancelled).untilItWorks(2);
    assertThat(absences()).hasSize(1);

    cluster.until("it is back", () -> log.count("INFO", "share=[1]") == 2);
    List<Instance> standby = List.of(new Instance().start(3), new Instance().start(3));
    cluster.advance(100_000);

    assertThat(absences()).hasSize(1);
    assertThat(log.find("INFO", "count=3")).isEmpty();
    assertThat(standby).allMatch(each -> each.owned() == 0);
  }

  @Test
  void oneOfSeveralInstancesThatFailAtTheSameMomentStays() {
    countPresences(3);
    List<Promise<Void>> runs = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      started(
          3,
          scope -> {
            runs.add(Promise.promise());
            return runs.getLast().future();
          });
    }

    for (int round = 0; round < 4; round++) {
      cluster.until("all are at work", () -> runs.size() == 3);
      runs.forEach(run -> run.fail("no database"));
      runs.clear();
    }
    cluster.advance(1_000);

    assertThat(absences()).isNotEmpty();
    assertThat(presencesMin).isPositive();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 12})
  @Tag("extended")
  void anOutageOfAllInstancesCausesLittleTrafficAndEndsWithinTheLongestBackoff(int instances) {
    countPresences(24);
    List<Instance> all =
        IntStream.range(0, instances).mapToObj(i -> started(24, PartitionsTest::fail)).toList();
    cluster.advance(60_000);
    int startsBefore = starts;
    long entriesBefore = cluster.logEntries();

    cluster.advance(100_000);

    // Work that polls would begin 2,400 times in these 100 s, with two log entries each.
    assertThat(starts - startsBefore).as("attempts").isLessThan(3_000);
    assertThat(cluster.logEntries() - entriesBefore).isLessThan(7_000);
    assertThat(presencesMin).isPositive();
    all.forEach(each -> each.work = PartitionScope::cancelled);
    assertThat(
            cluster.millisUntil(
                "all partitions",
                () -> all.stream().mapToInt(each -> each.worked.size()).sum() == 24))
        .isLessThan(32_500);
    cluster.advance(33_000);
    assertThat(all).allMatch(each -> each.worked.size() == 24 / instances);
  }

  // ---- Spreading and moving

  @Test
  void namesWithOnePartitionAreSpreadAndAJoinMovesOnlyTheNewcomersShare() {
    int[] loads = new int[3];
    for (int instance : List.of(0, 1, 2)) {
      BalsaClient client = cluster.client();
      int startsBefore = starts;
      for (int name = 0; name < 60; name++) {
        client
            .partitions("topic-" + name, 1)
            .whileOwning(
                scope -> {
                  starts++;
                  loads[instance]++;
                  return scope.cancelled().andThen(none -> loads[instance]--);
                });
      }
      cluster.advance(3_000);
      assertThat(starts - startsBefore).isEqualTo(loads[instance]);
    }

    assertThat(Arrays.stream(loads).sum()).isEqualTo(60);
    assertThat(Arrays.stream(loads)).allMatch(load -> load >= 4 && load <= 40);
  }

  @Test
  void aLargeHandOverStartsAndCancelsOnlyAFewRunsAtATime() {
    Map<String, Integer> steps = new HashMap<>(); // By instance and millisecond.
    Promise<Void> stubborn = Promise.promise();
    Function<String, Function<PartitionScope, Future<Void>>> work =
        name ->
            scope -> {
              Runnable note = () -> steps.merge(name + cluster.millis(), 1, Integer::sum);
              note.run();
              return scope
                  .cancelled()
                  .andThen(none -> note.run())
                  .compose(none -> stubborn.future());
            };
    started(256, work.apply("first")).untilItWorks(256);
    Instance second = started(256, work.apply("second"));
    cluster.advance(2_000);

    stubborn.complete();
    second.untilItWorks(128);
    cluster.await(second.routine.close());

    assertThat(steps.values().stream().mapToInt(Integer::intValue).sum())
        .isGreaterThanOrEqualTo(640);
    assertThat(steps.values()).allMatch(inOneMillisecond -> inOneMillisecond <= 32);
  }

  // ---- What an operator sees

  @Test
  void thePauseAfterANormalReturnCountsAsWorkedUnlessNoRunFollows() {
    Instance poller = started(4, PartitionsTest::poll);
    cluster.until("all partitions are polled", () -> poller.owned() == 4);

    cluster.until(
        "ten more polls of each",
        () -> {
          assertThat(poller.unworked()).hasValue(0);
          assertThat(poller.owned()).isEqualTo(4);
          return starts >= 44;
        });

    poller.link.allWrites(FaultyLink.Fault.NOT_SENT);
    cluster.advance(6_500);
    assertThat(poller.unworked()).hasValue(4);
    assertThat(poller.owned()).isZero();
  }

  @Test
  void eachChangeOfAShareIsLoggedOnceAndTheOwnedPartitionsAddUp() {
    Instance first = started(6, PartitionsTest::poll);
    cluster.advance(1_500);
    Instance second = working(6, 3);

    assertThat(first.owned() + second.owned()).isEqualTo(6);
    cluster.advance(20_000);
    assertThat(log.find("INFO", "share has changed partitions=feed count=6"))
        .map(line -> line.replaceAll(".* (share=.*) instance=\"simulated client \\w{6}\"", "$1"))
        .containsExactlyInAnyOrder("share=[0-5]", "share=[0-2]", "share=[3-5]");
  }

  // ---- Counts, plans and limits

  @Test
  void anotherCountBeginsOnlyWhenMostInstancesHaveItAndAllFormerWorkHasEnded() {
    Promise<Void> stubborn = Promise.promise();
    Instance old = new Instance();
    old.work = scope -> scope.partition() == 0 ? stubborn.future() : scope.cancelled();
    old.start(3).untilItWorks(3);

    Instance first = new Instance().start(8);
    cluster.advance(5_000);
    assertThat(old.worked).hasSize(3);
    assertThat(log.count("WARN", "count=8 countInEffect=3")).isOne();

    Instance second = new Instance().start(8);
    cluster.advance(5_000);
    assertThat(old.worked).containsExactly(0);
    assertThat(starts).isEqualTo(3);

    stubborn.complete();
    assertThat(first.untilItWorks(4) + second.untilItWorks(4)).isLessThan(500);
  }

  @Test
  void aYoungerInstanceWritesThePlanIfTheOldestHearsNothing() {
    Instance deaf = new Instance();
    deaf.link.isBehind = true;
    deaf.start(2);
    cluster.advance(2_000);

    assertThat(new Instance().start(2).untilItWorks(1)).isLessThan(1_000);
  }

  @Test
  void theSharesSurviveTheLeaseOfThePlanAndNoKeyOutlivesTheInstances() {
    Instance writer = working(6, 6);
    Instance second = working(6, 3);
    Instance third = working(6, 2);
    BalsaClient operator = cluster.client();

    cluster.await(operator.delete("balsa/partitions/feed/group/plan"));
    cluster.await(operator.put("balsa/partitions/feed/group/6/typed-by-hand", "x"));
    int before = starts;
    cluster.advance(5_000);

    assertThat(starts).isEqualTo(before);
    assertThat(cluster.await(operator.get("balsa/partitions/feed/group/plan"))).isNotNull();
    List.of(writer, second, third).forEach(each -> cluster.await(each.client.close()));
    RangeOptions all = new RangeOptions().setPrefix(Buffer.buffer("balsa/partitions/"));
    assertThat(cluster.await(operator.range(all)).items())
        .extracting(KeyValue::keyText)
        .containsExactly("balsa/partitions/feed/group/6/typed-by-hand");
  }

  @Test
  void partitionsMoveWhileTheMembersHaveNoRoomForWatches() {
    Instance first = new Instance();
    Instance second = new Instance();
    for (Instance each : List.of(first, second)) {
      each.link.noRoomForWatches = new RefusedException(429, ErrorKinds.TOO_MANY_REQUESTS, "full");
    }

    first.start(4).untilItWorks(4);

    assertThat(second.start(4).untilItWorks(2)).isLessThan(10_000);
  }

  @Test
  void workThatClosesItsRoutineDoesNotWaitForItself() {
    Instance only = new Instance();
    only.work = scope -> scope.partition() == 1 ? only.routine.close() : scope.cancelled();

    only.start(2);
    cluster.advance(5_000);

    assertThat(((ClientRoutine) only.routine).ended().succeeded()).isTrue();
    assertThat(only.unworked()).isNull();
  }

  @Test
  void oneClientCannotWorkANameTwice() {
    Instance only = working(2, 2);
    Routine first = only.routine;

    assertThatThrownBy(() -> only.start(2))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("'feed' already have a routine");
    var _ = first.close();
    only.start(2);
    cluster.until("both partitions run again", () -> starts == 4);
  }

  @Test
  void theCountAndTheNameAreChecked() {
    BalsaClient client = cluster.client();

    assertThatThrownBy(() -> client.partitions("feed", 0))
        .hasMessageContaining("count: found 0, expected 1 to 4096");
    assertThatThrownBy(() -> client.partitions("feed", 4_097)).hasMessageContaining("found 4097");
    assertThatThrownBy(() -> client.partitions("a%2Fb", 2)).hasMessageContaining("use 'a/b'");
  }

  @Test
  @Tag("extended")
  void oneInstanceWorksTheLargestCount() {
    assertThat(new Instance().start(4_096).untilItWorks(4_096)).isLessThan(10_000);
  }

  @Test
  @Tag("extended")
  void aJoinAmongManyInstancesMovesAndReportsLittle() {
    List<Instance> all = IntStream.range(0, 32).mapToObj(i -> new Instance().start(1_024)).toList();
    long millis =
        cluster.millisUntil("rest", () -> all.stream().allMatch(each -> each.worked.size() == 32));
    assertThat(millis).isLessThan(5_000);
    cluster.advance(2_000);
    int startsBefore = starts;
    int changesBefore = all.get(0).link.changes.get();

    working(1_024, 31);
    cluster.advance(2_000);

    assertThat(starts - startsBefore).isEqualTo(31);
    assertThat(all.get(0).link.changes.get() - changesBefore).isEqualTo(2); // Presence and plan.
  }
}
