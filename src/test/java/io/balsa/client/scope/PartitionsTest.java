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
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.spi.InternalClient;
import io.balsa.kit.LogLines;
import io.balsa.kit.Seed;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how instances share out partitions, in virtual time. */
class PartitionsTest {
  private final ClientCluster cluster = new ClientCluster(Seed.of(PartitionsTest.class));
  private final LogLines log = LogLines.of(RoutineLoop.class.getPackage());
  private int starts;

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
