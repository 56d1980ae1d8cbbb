package io.balsa.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.sim.JobWork.Outcome;
import io.balsa.sim.cases.SeedSeries;
import io.balsa.sim.flaws.JobFlaw;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the production client's jobs under simulated faults. {@code -Dsim.seed=N} repeats one seed,
 * and {@code -Dsim.minutes=M} tries fresh seeds for M minutes.
 */
class JobSimulationTest {
  private static final int SEEDS_MAX = 60;

  @Test
  void freshSeeds() {
    SeedSeries seeds = SeedSeries.of(JobSimulationTest.class, 1);
    long done = 0;
    long missed = 0;
    long repeated = 0;
    long seed = seeds.first();
    do {
      JobWorld world = new JobWorld(seed, JobFlaw.NONE);
      try {
        world.run();
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("-Dsim.seed=" + seed + ": " + e, e);
      }
      for (JobOracle judge : world.judges()) {
        done += judge.doneCount();
        missed += judge.missedCount();
      }
      repeated += world.changing.check(world.history());
      seed++;
    } while (seeds.includes(seed));
    System.out.printf(
        "%d seeds from %d passed: %d periods done, %d missed, %d repeated on request%n",
        seed - seeds.first(), seeds.first(), done, missed, repeated);
  }

  @Test
  @Tag("extended")
  void oneSeedGivesOneRunWithEveryOutcome() {
    long seed = 12; // This seed includes a restore.
    JobWorld first = new JobWorld(seed, JobFlaw.NONE);
    JobWorld second = new JobWorld(seed, JobFlaw.NONE);

    first.run();
    second.run();

    assertThat(second.timeline.digest()).isEqualTo(first.timeline.digest());
    assertThat(first.works).extracting(work -> work.outcome).contains(Outcome.values());
    assertThat(first.judges()).anyMatch(judge -> judge.missedCount() > 0);
  }

  @Test
  @Tag("extended")
  void anAttemptCountsIfARestoreHasLostItsWithdrawal() {
    assertThat(violation(846_163_887, JobFlaw.NONE)).isEmpty();
  }

  /** Returns a seed that exposes the bug early in its run. */
  private static long firstSeed(JobFlaw flaw) {
    return switch (flaw) {
      case MISSES_A_LATE_SUCCESS -> 3;
      case RECORDS_WITHOUT_THE_LOCK -> 10;
      case STARTS_TOO_LATE -> 7;
      default -> 4;
    };
  }

  private static Optional<String> violation(long seed, JobFlaw flaw) {
    try {
      new JobWorld(seed, flaw).run();
      return Optional.empty();
    } catch (Violation violation) {
      return Optional.of("seed " + seed + ": " + violation.getMessage());
    }
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  @Tag("slow")
  void findsAPlantedFlaw(JobFlaw flaw) {
    Optional<String> found =
        LongStream.range(firstSeed(flaw), firstSeed(flaw) + SEEDS_MAX)
            .boxed()
            .flatMap(seed -> violation(seed, flaw).stream())
            .findFirst();

    System.out.println(flaw + ": " + found);
    assertThat(found).hasValueSatisfying(text -> assertThat(text).containsPattern(flaw.symptom));
  }
}
