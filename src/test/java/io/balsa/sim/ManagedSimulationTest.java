package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Seed;
import io.balsa.sim.cases.SeedSeries;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests clusters with {@code membership=managed} under simulated deployments and faults. {@code
 * -Dsim.seed=N} repeats one seed, and {@code -Dsim.minutes=M} tries fresh seeds for M minutes.
 */
class ManagedSimulationTest {
  private static final int FAILURES_MAX = 5;
  private static final int SEEDS_MAX = 100;
  private static final ManagedScenario LONG =
      FailureScenario.TWO_HUNDRED_REPLACEMENTS_LEAVE_NOTHING;

  @SuppressWarnings("ReferenceEquality") // It asks for the same object.
  static List<ManagedScenario> scenarios() {
    return ManagedScenario.named().stream().filter(scenario -> scenario != LONG).toList();
  }

  private static long seed() {
    Long one = Long.getLong("sim.seed");
    return one != null ? one : Seed.of(ManagedSimulationTest.class) & Integer.MAX_VALUE;
  }

  private static Optional<Throwable> failure(ManagedScenario scenario, ManagedWorld world) {
    try {
      world.play(scenario);
      return Optional.empty();
    } catch (RuntimeException | AssertionError e) {
      return Optional.of(e);
    }
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  @Tag("extended")
  void holdsIn(ManagedScenario scenario) {
    ManagedWorld world = new ManagedWorld(seed(), ManagedFlaw.NONE);

    failure(scenario, world)
        .ifPresent(
            cause -> {
              throw new AssertionError(scenario + ": " + cause + "\n" + world, cause);
            });
  }

  @Test
  @Tag("slow")
  void twoHundredReplacementsLeaveNothing() {
    holdsIn(LONG);
  }

  /** Each seed plays {@link RandomLife}, {@link RandomDisasters}, and one named scenario. */
  @Test
  @Tag("extended")
  void freshSeeds() {
    SeedSeries seeds = SeedSeries.of(ManagedSimulationTest.class, 1);
    long first = seeds.first();
    List<ManagedScenario> named = scenarios();
    Map<String, Integer> counts = new TreeMap<>();
    List<String> failures = new ArrayList<>();
    long seed = first;
    do {
      for (ManagedScenario scenario :
          List.of(
              new RandomLife(),
              new RandomDisasters(),
              named.get(Math.floorMod(seed, named.size())))) {
        ManagedWorld world = new ManagedWorld(seed, ManagedFlaw.NONE);
        Optional<Throwable> failure = failure(scenario, world);
        if (failure.isPresent()) {
          failures.add("-Dsim.seed=%d: %s: %s".formatted(seed, scenario, failure.get()));
          System.out.printf("seed %d failed in %s:%n%s%n", seed, scenario, world);
          failure.get().printStackTrace(System.out);
        }
        if (!named.contains(scenario)) {
          world.counts.forEach((event, count) -> counts.merge(event, count, Integer::sum));
        }
      }
      seed++;
    } while (seeds.includes(seed) && failures.size() < FAILURES_MAX);
    System.out.printf("%d seeds from %d: %s%n", seed - first, first, counts);
    assertThat(failures).isEmpty();
  }

  @Test
  void oneSeedGivesOneRun() {
    ManagedWorld first = new ManagedWorld(1, ManagedFlaw.NONE);
    ManagedWorld second = new ManagedWorld(1, ManagedFlaw.NONE);

    first.play(new RandomLife());
    second.play(new RandomLife());

    assertThat(second.timeline.digest()).isEqualTo(first.timeline.digest());
    assertThat(first.counts).containsKeys("written", "lock granted", "job done", "watch event");
  }

  @Test
  void aVoterThatRestartsInAHealthyClusterProbesEachPeerOnce() {
    ManagedWorld world = new ManagedWorld(seed(), ManagedFlaw.NONE);
    world.deploy(3);
    world.run(4);
    long before = world.questions;

    world.follower().restart(0, 0);
    world.run(12);

    assertThat(world.questions - before).isEqualTo(2);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  @Tag("slow")
  void findsAPlantedFlawByItsSymptom(ManagedFlaw flaw) {
    Optional<String> found =
        LongStream.range(1, 1 + SEEDS_MAX)
            .boxed()
            .flatMap(
                seed ->
                    failure(flaw.scenario, new ManagedWorld(seed, flaw))
                        .map(cause -> "seed " + seed + ": " + cause)
                        .stream())
            .filter(text -> text.contains(flaw.symptom))
            .findFirst();

    System.out.println(flaw + ": " + found);
    assertThat(found).isPresent();
  }
}
