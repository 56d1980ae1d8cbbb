package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.sim.cases.SeedSeries;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The shipped engine under faults. {@code -Dsim.seed=N} repeats one seed, {@code -Dsim.minutes=M}
 * tries fresh seeds for so long on all processors. The build tries one seed.
 */
class SimulationTest {
  private static final long SAME_IN_EACH_BUILD = 39;
  private static final Long ONE = Long.getLong("sim.seed");

  @Test
  void freshSeeds() throws Exception {
    if (ONE != null) {
      repeat(ONE);
      return;
    }
    SeedSeries seeds = SeedSeries.of(SimulationTest.class, 1);
    System.out.printf("simulating with seeds from %d; one again: -Dsim.seed=N%n", seeds.first());
    Campaign campaign =
        Campaign.run(seeds, seeds.isTimed() ? Runtime.getRuntime().availableProcessors() : 1);
    System.out.println(campaign.report());
    assertThat(campaign.failures()).extracting(Campaign.Failure::report).isEmpty();
    assertThat(campaign.coverage().writesAcknowledged).isPositive();
  }

  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  @Tag("extended")
  void fixedSeeds() {
    Coverage coverage = new Coverage();
    LongStream.of(2, 85).forEach(seed -> coverage.add(repeat(seed).coverage));

    assertThat(
            List.of(
                Rare.SNAPSHOT_INSTALLED,
                Rare.VALUES_DELETED,
                Rare.WRITE_REPEATED,
                Rare.REVISION_RAISED,
                Rare.READ_AT_FOLLOWER,
                Rare.POWER_LOST_IN_CALL))
        .as("states that the runs must reach")
        .allMatch(state -> coverage.of(state) > 0);
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(longs = {1, 22, 776, 1_000, 20_086, 500_065, 14_257_681_072_265L})
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void moreFixedSeeds(long seed) {
    repeat(seed);
  }

  private static Simulation repeat(long seed) {
    Simulation simulation = Campaign.simulation(seed, null);
    Optional<Campaign.Failure> failure = Campaign.failure(simulation, seed);
    System.out.printf(
        "seed %d: %.1f s simulated, %d events, digest %016x%n",
        seed,
        (double) simulation.timeline.now() / Timeline.SECONDS,
        simulation.timeline.happened(),
        simulation.timeline.digest());
    assertThat(failure.map(Campaign.Failure::report)).isEmpty();
    return simulation;
  }

  @Test
  @Tag("extended")
  void oneSeedGivesOneRun() {
    Simulation first = repeat(SAME_IN_EACH_BUILD);
    Simulation second = Campaign.simulation(SAME_IN_EACH_BUILD, null);
    second.run();
    assertThat(second.timeline.digest()).isEqualTo(first.timeline.digest());
    assertThat(second.timeline.happened()).isEqualTo(first.timeline.happened());
  }

  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  @Tag("extended")
  void machinesNeedNotBeDeterministic() {
    for (Application application : List.of(Churn.ERRATIC, Churn.CLOCKED)) {
      Simulation simulation = Simulation.ofOnly(4, application, new Watchdog());
      simulation.run();

      assertThat(simulation.machine.oracle.accepted()).isPositive();
    }
  }

  @Tag("slow")
  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedWithAMachine() {
    Simulation simulation = Simulation.ofOnly(4, Churn.APPLICATION, new Watchdog());
    simulation.run();

    assertThat(
            List.of(
                Rare.COMMAND_REPEATED,
                Rare.MACHINE_WAITED_FOR_VALUES,
                Rare.QUERY_ANSWERED,
                Rare.TIMER_FIRED,
                Rare.OUTCOME_VOID,
                Rare.MACHINE_UPGRADED))
        .as("states that the run must reach")
        .allMatch(state -> simulation.coverage.of(state) > 0);
  }
}
