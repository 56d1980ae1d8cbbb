package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.balsa.kit.Seed;
import io.balsa.sim.OutageWorld.Outage;
import io.balsa.sim.cases.SeedSeries;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a registry through simulated outages. {@code -Dsim.seed=N} repeats one of the fresh seeds,
 * and {@code -Dsim.minutes=M} tries them for M minutes.
 */
@Tag("extended")
class OutageSimulationTest {
  private static final int OUTAGES_PER_SEED = 6;

  @ParameterizedTest
  @CsvSource({
    "ALL_KILLED, 1",
    "ALL_KILLED, 3",
    "POWER_LOST, 3",
    "MAJORITY_KILLED, 3",
    "SPLIT, 3",
    "ALL_PAUSED, 1"
  })
  void anOutageOfAnyLengthUnlistsOnlyTheDead(Outage outage, int members) {
    OutageWorld world = new OutageWorld(Seed.of(OutageSimulationTest.class), members, 10);
    List<Integer> lengths = List.of(1, 8, 15, 21, 60);

    lengths.forEach(seconds -> world.play(outage, seconds * 1_000L, /* isRestless= */ false));

    // After a short split, the old leader may be seen once more before an election.
    assertThat(world.keptKeys()).isGreaterThanOrEqualTo(lengths.size() - 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void electionsAndRestartsDoNotKeepTheDeadListed(int members) {
    OutageWorld world = new OutageWorld(Seed.of(OutageSimulationTest.class), members, 6);

    for (int i = 0; i < 3; i++) {
      assertThatNoException()
          .isThrownBy(() -> world.play(Outage.ALL_KILLED, 15_000, /* isRestless= */ true));
    }
  }

  @Test
  void freshSeeds() {
    SeedSeries seeds = SeedSeries.of(OutageSimulationTest.class, 2);
    long keptKeys = 0;
    long seed = seeds.first();
    do {
      try {
        keptKeys += play(seed);
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("-Dsim.seed=" + seed + ": " + e, e);
      }
      seed++;
    } while (seeds.includes(seed));
    System.out.printf(
        "%d seeds from %d passed: %d keys kept%n", seed - seeds.first(), seeds.first(), keptKeys);
  }

  private static int play(long seed) {
    Random random = new Random(new Random(seed).nextLong()); // Neighbouring seeds begin alike.
    long ttlSeconds = List.of(6, 10, 10, 30).get(random.nextInt(4));
    OutageWorld world =
        new OutageWorld(seed, List.of(1, 3, 3, 5).get(random.nextInt(4)), ttlSeconds);
    for (int i = 0; i < OUTAGES_PER_SEED; i++) {
      Outage outage = List.of(Outage.values()).get(random.nextInt(Outage.values().length));
      long millis = random.nextLong(ttlSeconds * (random.nextInt(4) == 0 ? 20_000 : 3_000));
      world.play(outage, millis, random.nextBoolean());
    }
    return world.keptKeys();
  }
}
