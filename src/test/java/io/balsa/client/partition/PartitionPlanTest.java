package io.balsa.client.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.partition.PartitionPlan.Instance;
import io.balsa.data.Sha256;
import io.balsa.kit.Seed;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionPlanTest {
  private static final Instance A = new Instance("a", 6);
  private static final Instance B = new Instance("b", 6);
  private static final Instance X = new Instance("x", 8);
  private static final Instance Y = new Instance("y", 8);

  private final Random random = new Random(Seed.of(PartitionPlanTest.class));
  private long name; // Stands for the name of the partitions.

  private long weight(String instance) {
    return Sha256.prefix(name + "/" + instance);
  }

  @Test
  void aNewcomerGetsSomePartitionsOfEachInstance() {
    PartitionPlan plan = PartitionPlan.NONE.next(List.of(A, B), id -> 0);

    assertThat(plan.next(List.of(A, B, new Instance("c", 6)), id -> 0).toJson().encode())
        .isEqualTo("{\"count\":6,\"shares\":{\"a\":\"0-1\",\"b\":\"3-4\",\"c\":\"2,5\"}}");
  }

  @Test
  void theMostCommonCountAppliesAndATieKeepsThePresentOne() {
    PartitionPlan tie = PartitionPlan.NONE.next(List.of(A, X), id -> 0);
    PartitionPlan switched = tie.next(List.of(A, X, Y), id -> 0);

    assertThat(tie.toJson().encode()).isEqualTo("{\"count\":6,\"shares\":{\"a\":\"0-5\"}}");
    assertThat(switched.toJson().encode())
        .isEqualTo("{\"count\":8,\"shares\":{\"x\":\"0-3\",\"y\":\"4-7\"}}");
    assertThat(switched.next(List.of(A, X, Y, B), id -> 0)).isEqualTo(switched);
  }

  @Test
  void eachJoinAndLeaveMovesOnlyThatInstancesShare() {
    for (int history = 0; history < 100; history++) {
      name = random.nextLong();
      int count = 1 + random.nextInt(random.nextBoolean() ? 12 : 300);
      List<Instance> present = new ArrayList<>(List.of(new Instance("first", count)));
      PartitionPlan plan = PartitionPlan.NONE.next(present, this::weight);
      for (int step = 0; step < 30; step++) {
        boolean joins = present.size() == 1 || random.nextInt(5) < 3;
        if (joins) {
          present.add(new Instance("i" + step, count));
        } else {
          present.remove(random.nextInt(present.size()));
        }
        PartitionPlan next = plan.next(present, this::weight);

        assertBalanced(next, present);
        for (Instance stayer : present.subList(0, present.size() - (joins ? 1 : 0))) {
          BitSet forbidden = (joins ? next : plan).shareOf(stayer.id());
          forbidden.andNot((joins ? plan : next).shareOf(stayer.id()));
          assertThat(forbidden.stream()).as("%s, then %s", plan, next).isEmpty();
        }
        assertThat(next.next(present, this::weight)).isEqualTo(next);
        assertThat(PartitionPlan.parse(next.toJson().toBuffer())).isEqualTo(next);
        plan = next;
      }
    }
  }

  @Test
  void theHeaviestInstancesGetTheRemainder() {
    List<Instance> all =
        List.of(new Instance("a", 4), new Instance("bbb", 4), new Instance("cc", 4));

    PartitionPlan two = PartitionPlan.NONE.next(all.subList(0, 2), String::length);

    assertThat(two.next(all, String::length).toJson().encode())
        .isEqualTo("{\"count\":4,\"shares\":{\"a\":\"0\",\"bbb\":\"2-3\",\"cc\":\"1\"}}");
  }

  /** Either release may write the plan after a change, and then the other one looks at it. */
  @Test
  void thisPlannerAndTheReleasedOneNeverFight() {
    for (int history = 0; history < 100; history++) {
      name = random.nextLong();
      int count = 1 + random.nextInt(random.nextBoolean() ? 12 : 300);
      List<Instance> present = new ArrayList<>();
      PartitionPlan plan = PartitionPlan.NONE;
      for (int step = 0; step < 30; step++) {
        for (int change = random.nextInt(3); change >= 0; change--) {
          if (present.size() <= 1 || random.nextInt(5) < 3) {
            present.add(new Instance(step + "-" + change, count + random.nextInt(4) / 3));
          } else {
            present.remove(random.nextInt(present.size()));
          }
        }
        PartitionPlan ours = plan.next(present, this::weight);
        PartitionPlan theirs = releasedNext(plan, present);

        assertThat(releasedNext(ours, present).shares()).isEqualTo(ours.shares());
        assertThat(theirs.next(present, this::weight)).isEqualTo(theirs);
        plan = random.nextBoolean() ? ours : theirs;
      }
    }
  }

  /** Returns what an instance of the last release makes of a stored plan. */
  private PartitionPlan releasedNext(PartitionPlan plan, List<Instance> present) {
    ReleasedPlanner read =
        plan.equals(PartitionPlan.NONE)
            ? new ReleasedPlanner(0, Map.of())
            : ReleasedPlanner.parse(plan.toJson().toBuffer());
    return PartitionPlan.parse(read.next(present, this::weight).toJson().toBuffer());
  }

  @Test
  void aNewcomerGetsThePartitionThatWasAbandonedLast() {
    Instance a = new Instance("a", 3);
    PartitionPlan plan = parse("{'count':3,'shares':{'a':'2','b':'0','x':'1'}}");

    PartitionPlan next =
        plan.next(List.of(a, new Instance("b", 3)), id -> 0)
            .next(List.of(a), id -> 0)
            .next(List.of(a, new Instance("c", 3)), id -> 0);

    assertThat(next.toJson().encode().replace('"', '\''))
        .isEqualTo("{'count':3,'shares':{'a':'1-2','c':'0'},'abandoned':['1','0']}");
  }

  private static PartitionPlan parse(String json) {
    return PartitionPlan.parse(Buffer.buffer(json.replace('\'', '"')));
  }

  /**
   * An instance withdraws if its whole share is poisoned, and returns under a new ID if there are
   * fewer instances than partitions. Several may do so before the next plan.
   */
  @Test
  void eachPoisonedPartitionMovesHealthyOnesAtMostOnce() {
    for (int history = 0; history < 100; history++) {
      name = random.nextLong();
      int count = 2 + random.nextInt(15);
      List<Instance> present = new ArrayList<>();
      PartitionPlan plan = PartitionPlan.NONE;
      for (int step = 0; step < 15; step++) { // Earlier rollouts have abandoned partitions too.
        if (present.size() <= 2 || random.nextInt(5) < 3) {
          present.add(new Instance("early" + step, count));
        } else {
          present.remove(random.nextInt(present.size()));
        }
        plan = plan.next(present, this::weight);
      }
      BitSet healthy = new BitSet();
      random.ints(1 + random.nextInt(2 * count), 0, count).forEach(healthy::set);
      int instances = present.size();
      int disturbances = 0;
      for (int step = 0; step < 40; step++) {
        for (Instance each : List.copyOf(present)) {
          BitSet share = plan.shareOf(each.id());
          boolean fails = !share.isEmpty() && !share.intersects(healthy);
          if (fails && random.nextBoolean()) {
            present.remove(each);
          }
        }
        while (present.size() < Math.min(instances, count) && random.nextBoolean()) {
          present.add(new Instance(step + "-" + present.size(), count));
        }
        PartitionPlan next = plan.next(present, this::weight);
        disturbances += movesAny(healthy, plan, next) ? 1 : 0;
        plan = PartitionPlan.parse(next.toJson().toBuffer());
      }

      assertThat(disturbances)
          .as("%d instances, healthy %s, %s", instances, healthy, plan)
          .isLessThanOrEqualTo(instances < count ? count - healthy.cardinality() : 0);
    }
  }

  private static boolean movesAny(BitSet partitions, PartitionPlan before, PartitionPlan after) {
    for (String instance : before.shares().keySet()) {
      BitSet lost = before.shareOf(instance);
      lost.andNot(after.shareOf(instance));
      if (lost.intersects(partitions)) {
        return true;
      }
    }
    return false;
  }

  private static void assertBalanced(PartitionPlan plan, List<Instance> instances) {
    BitSet all = new BitSet();
    instances.forEach(instance -> all.or(plan.shareOf(instance.id())));
    IntSummaryStatistics sizes =
        instances.stream()
            .mapToInt(each -> plan.shareOf(each.id()).cardinality())
            .summaryStatistics();
    assertThat(all.nextClearBit(0)).isEqualTo(plan.count());
    assertThat(sizes.getSum()).isEqualTo(plan.count());
    assertThat(sizes.getMax() - sizes.getMin()).isLessThanOrEqualTo(1);
  }

  @Test
  void aPlanThatSomebodyHasEditedIsIgnoredOrMended() {
    String stored = PartitionPlan.NONE.next(List.of(A, B), id -> 0).toJson().encode();
    String symbols = "0123456789-,\"ab";
    for (int i = 0; i < 2_000; i++) {
      StringBuilder edited = new StringBuilder(stored);
      edited.setCharAt(
          random.nextInt(stored.length()), symbols.charAt(random.nextInt(symbols.length())));

      PartitionPlan plan = PartitionPlan.parse(Buffer.buffer(edited.toString()));

      if (plan != null) {
        assertBalanced(plan.next(List.of(A, B), id -> 0), List.of(A, B));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{\"count\":1,\"shares\":{\"a\":\"0\",\"b\":\"0\"}}",
        "{\"count\":1,\"shares\":{},\"abandoned\":[\"0\",\"0\"]}",
        "{\"count\":6,\"shares\":{},\"abandoned\":[\"6\"]}",
        "{\"count\":4097,\"shares\":{}}",
        "{\"count\":6,\"shares\":{\"a\":\"0-6\"}}",
        "{\"count\":6,\"shares\":{\"a\":\"3-1\"}}",
        "{\"count\":6,\"shares\":{\"a\":\"0-2147483647\"}}"
      })
  void aMalformedPlanIsNotParsed(String stored) {
    assertThat(PartitionPlan.parse(Buffer.buffer(stored))).isNull();
  }
}
