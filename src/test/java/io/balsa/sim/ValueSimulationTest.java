package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.sim.cases.SeedSeries;
import io.balsa.sim.flaws.ValueFlaw;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the production client's combined updates of a typed value under simulated faults. {@code
 * -Dsim.seed=N} repeats one seed, and {@code -Dsim.minutes=M} tries fresh seeds for M minutes.
 */
class ValueSimulationTest {
  @Test
  @Tag("extended")
  void freshSeeds() {
    SeedSeries seeds = SeedSeries.of(ValueSimulationTest.class, 3);
    for (long seed = seeds.first(); seeds.includes(seed); seed++) {
      try {
        System.out.println("seed " + seed + ": " + new ValueWorld(seed, ValueFlaw.NONE).run());
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("-Dsim.seed=" + seed + ": " + e, e);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  @Tag("slow")
  void findsAPlantedFlaw(ValueFlaw flaw) {
    assertThatThrownBy(
            () -> LongStream.rangeClosed(1, 20).forEach(seed -> new ValueWorld(seed, flaw).run()))
        .isInstanceOf(Violation.class)
        .hasMessageContaining(flaw.symptom);
  }
}
