package io.balsa.sim;

import io.balsa.kit.Seed;
import io.balsa.sim.BulkLoad.Bottleneck;
import io.balsa.sim.BulkLoad.Route;
import io.balsa.sim.NoisyNeighbour.Kind;
import io.balsa.sim.cases.SeedSeries;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests what flow control promises in {@code docs/design.md}, with the shipped client and member.
 * The seed draws the bottleneck, its changes, the sizes and the rates. {@link BulkLoadTest} checks
 * the goodput under overload.
 */
class LoadPromisesTest {
  private static final int CASES = 3;

  private static void play(long seed, String name, Function<Random, String> run) {
    Random random = new Random((seed + " " + name).hashCode() * 0x9e3779b97f4a7c15L);
    try {
      System.out.println(run.apply(random));
    } catch (Violation e) {
      throw new AssertionError(
          "repeat: src/test/run LoadPromisesTest -Dseed=" + seed + ": " + e, e);
    }
  }

  private static void playFittingLoads(long seed, Route route) {
    for (int i = 0; i < CASES; i++) {
      play(
          seed,
          route + " " + i,
          random -> new FittingLoad(seed, FittingLoad.Scenario.draw(route, random)).run());
    }
  }

  private static void playNeighbours(long seed, Kind kind) {
    for (int i = 0; i < CASES; i++) {
      play(
          seed,
          kind + " " + i,
          random -> new NoisyNeighbour(seed, NoisyNeighbour.Scenario.draw(kind, random)).run());
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("extended")
  void aLoadThatFitsIsNotRefused(Route route) {
    playFittingLoads(Seed.of(LoadPromisesTest.class), route);
  }

  @ParameterizedTest
  @EnumSource
  @Tag("extended")
  void aNeighbourFailsNoLightCallAndDelaysNoUnlock(Kind kind) {
    playNeighbours(Seed.of(LoadPromisesTest.class), kind);
  }

  @Test
  @Tag("extended")
  void aDiskWhoseFsyncBecomesSlowStillTakesASteadyLoad() {
    List<Capacity> phases =
        List.of(
            new Capacity(Bottleneck.DISKS, 100_000_000, 0, 1),
            new Capacity(Bottleneck.DISKS, 100_000_000, 0, 400));
    long seed = Seed.of(LoadPromisesTest.class);
    FittingLoad.Scenario scenario =
        new FittingLoad.Scenario(Route.LEADER, 1_000_000, 10_000, phases);

    play(seed, "slow disk", random -> new FittingLoad(seed, scenario).run());
  }

  @ParameterizedTest
  @EnumSource(names = {"JAVA_CLIENT", "PAUSING"})
  @Tag("extended")
  void anImportOnASlowDiskFailsNoLightCallAndDelaysNoUnlock(Kind kind) {
    Capacity disk = new Capacity(Bottleneck.DISKS, 2_000_000, 0, 100);
    long seed = Seed.of(LoadPromisesTest.class);
    NoisyNeighbour.Scenario scenario =
        new NoisyNeighbour.Scenario(
            kind, Route.LEADER, List.of(disk, disk), 100_000, 10, 0.01, 128 << 20);

    play(seed, "import", random -> new NoisyNeighbour(seed, scenario).run());
  }

  /** {@code -Dsim.minutes=M} tries fresh seeds for M minutes. */
  @Test
  @Tag("slow")
  void freshSeeds() {
    SeedSeries seeds = SeedSeries.of(LoadPromisesTest.class, 1);
    long seed = seeds.first();
    do {
      for (Route route : Route.values()) {
        playFittingLoads(seed, route);
      }
      for (Kind kind : Kind.values()) {
        playNeighbours(seed, kind);
      }
    } while (seeds.includes(++seed));
  }
}
