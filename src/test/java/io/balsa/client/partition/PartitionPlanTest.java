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
        // In a rollout, the next change may find a plan of the released planner.
        boolean isRollout = history % 2 == 0 && count >= present.size() + 1;
        plan = isRollout && random.nextBoolean() ? ReleasedPlanner.next(plan, present) : next;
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
        PartitionPlan theirs = ReleasedPlanner.next(plan, present);
        PartitionPlan answer = theirs.next(present, this::weight);

        for (PartitionPlan written : List.of(ours, answer)) {
          PartitionPlan read = PartitionPlan.parse(written.toJson().toBuffer());
          assertThat(ReleasedPlanner.next(read, present)).isEqualTo(written);
          assertThat(read.next(present, this::weight)).isEqualTo(written);
        }
        assertThat(theirs.next(present, id -> 0)).isEqualTo(theirs);
        assertOnlyIdleInstancesGain(theirs, answer);
        plan = List.of(ours, theirs, answer).get(random.nextInt(3));
      }
    }
  }

  private static void assertOnlyIdleInstancesGain(PartitionPlan before, PartitionPlan after) {
    after
        .shares()
        .forEach(
            (id, share) ->
                assertThat(before.shares().getOrDefault(id, share))
                    .as("%s, then %s", before, after)
                    .isEqualTo(share));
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
        "{\"count\":4097,\"shares\":{}}",
        "{\"count\":6,\"shares\":{\"a\":\"0-6\"}}",
        "{\"count\":6,\"shares\":{\"a\":\"3-1\"}}",
        "{\"count\":6,\"shares\":{\"a\":\"0-2147483647\"}}"
      })
  void aMalformedPlanIsNotParsed(String stored) {
    assertThat(PartitionPlan.parse(Buffer.buffer(stored))).isNull();
  }
}
