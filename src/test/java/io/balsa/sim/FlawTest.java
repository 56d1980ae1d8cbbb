package io.balsa.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The test of the simulator itself: it finds every flaw, by its symptom, within a budget of seeds.
 */
@Tag("slow")
class FlawTest {
  private static final int SEEDS_MAX = 100;

  /** The seeds before it find nothing and take seconds each. */
  private static long firstSeed(Flaw flaw) {
    return switch (flaw) {
      case ACKNOWLEDGES_BEFORE_STORING -> 2;
      case SYNC_DOES_NOTHING -> 3;
      case DOES_NOT_CHECK_THE_PREVIOUS_ENTRY,
          VOTES_FOR_SHORTER_LOGS,
          NEVER_HEARS_THE_END_OF_A_SNAPSHOT ->
          5;
      case EMPTIED_MEMBER_KEEPS_ITS_ID,
          VALUE_SEGMENTS_ARE_FORCED_ONCE,
          SNAPSHOT_DOES_NOT_WAIT_FOR_VALUES ->
          6;
      case VOTES_TWICE, DISK_STAYS_FULL -> 9;
      case RESPONSES_DO_NOT_WAIT -> 11;
      case ANSWERS_READERS_BEFORE_ITS_FIRST_COMMIT,
          SERVES_ROTTEN_VALUES,
          FORGETS_WHEN_LEASES_WERE_RENEWED ->
          19;
      case LEADER_READS_WITHOUT_ASKING -> 34;
      case ANY_READER_MAKES_A_QUORUM -> 28;
      case TWO_CHANGES_AT_A_TIME -> 30;
      case SPARED_MEMBERS_COUNT_AS_ASKED -> 72;
      case DELETES_VALUES_THAT_A_SNAPSHOT_NAMES -> 59;
      case FAILED_SYNC_IS_TRIED_AGAIN -> 51;
      case COUNTS_PRE_VOTES_AS_VOTES -> 58;
      case TRUNCATES_ON_EVERY_APPEND -> 128;
      default -> 1;
    };
  }

  /** Null for the faults of the seed. Those too rarely split a cluster as two flaws need it. */
  private static List<Fault> plan(Flaw flaw, long seed) {
    return switch (flaw) {
      case TWO_CHANGES_AT_A_TIME -> only(Fault.Kind.CHANGE_WHILE_SPLIT, flaw, seed);
      case ANY_READER_MAKES_A_QUORUM -> only(Fault.Kind.SPLIT, flaw, seed);
      default -> null;
    };
  }

  private static List<Fault> only(Fault.Kind kind, Flaw flaw, long seed) {
    long end = new Simulation(seed, flaw, List.of()).options.faultNanos();
    Random random = new Random(seed);
    List<Fault> plan = new ArrayList<>();
    for (long time = 2 * Timeline.SECONDS; time < end; time += 3 * Timeline.SECONDS) {
      plan.add(new Fault(kind, time, random.nextLong()));
    }
    return plan;
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void isFound(Flaw flaw) {
    List<String> others = new ArrayList<>();
    long first = firstSeed(flaw);
    for (long seed = first; seed < first + SEEDS_MAX; seed++) {
      Throwable cause = Campaign.cause(simulation(flaw, seed)).orElse(null);
      if (cause == null) {
        continue;
      }
      String text = "seed %d: %.300s".formatted(seed, cause.toString().replace('\n', ' '));
      if (flaw.symptoms.stream().anyMatch(symptom -> symptom.matches(cause))) {
        System.out.printf("%s: %s%n", flaw, text);
        return;
      }
      System.out.printf("%s: not its symptom: %s%n", flaw, text);
      others.add(text);
    }
    throw new AssertionError(
        "%s shows none of %s with %d seeds; %d runs failed otherwise:%n%s"
            .formatted(flaw, flaw.symptoms, SEEDS_MAX, others.size(), String.join("\n", others)));
  }

  private static Simulation simulation(Flaw flaw, long seed) {
    return flaw.isOfMachines()
        ? Simulation.ofOnly(seed, flaw, Churn.APPLICATION)
        : new Simulation(seed, flaw, plan(flaw, seed));
  }
}
