package io.balsa.sim;

import io.balsa.sim.cases.SeedSeries;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the production client's partitions and typed values under simulated faults. {@code
 * -Dsim.seed=N} repeats one seed, and {@code -Dsim.minutes=M} tries fresh seeds for M minutes.
 */
class PartitionSimulationTest {
  @Test
  @Tag("extended")
  void freshSeeds() {
    SeedSeries seeds = SeedSeries.of(PartitionSimulationTest.class, 4);
    long runs = 0;
    long updates = 0;
    long seed = seeds.first();
    do {
      PartitionWorld world = new PartitionWorld(seed);
      try {
        world.run();
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("-Dsim.seed=" + seed + ": " + e, e);
      }
      runs += world.runs();
      updates += world.updates();
      seed++;
    } while (seeds.includes(seed));
    System.out.printf(
        "%d seeds from %d passed: %d runs of work, %d updates%n",
        seed - seeds.first(), seeds.first(), runs, updates);
  }
}
