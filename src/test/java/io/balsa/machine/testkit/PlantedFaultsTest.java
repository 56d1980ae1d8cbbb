package io.balsa.machine.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.examples.Bank;
import io.balsa.examples.Tally;
import io.balsa.kit.Await;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.balsa.machine.View;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test kit finds each mistake that a machine can make, and names its cause. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("extended")
class PlantedFaultsTest {
  // Fixed, because in a rare run faults keep the machine inactive until the end.
  private static final long SEED = 1;

  private static Simulation<Long> ones(Class<? extends Machine<Long, ?>> machine) {
    return Simulation.of(machine).commands(random -> 1L);
  }

  private static AssertionError failure(Simulation<?> simulation) {
    AssertionError failure =
        catchThrowableOfType(AssertionError.class, () -> simulation.repeat(SEED));
    assertThat(failure).hasMessageEndingWith("repeat(" + SEED + "L)");
    return failure;
  }

  static class ReadsTheClock extends Tally {
    @Override
    public Long apply(Long delta, State state) {
      state.put("updated", System.currentTimeMillis());
      return super.apply(delta, state);
    }
  }

  @Test
  void readsTheClock() {
    assertThat(failure(ones(ReadsTheClock.class)).getMessage())
        .containsPattern(
            "command of machine tally \\(1\\) is not deterministic:"
                + " key balsa/machine/tally/keys/updated was \\d+ at first, but \\d+ ")
        .contains("suspects: ReadsTheClock calls System.currentTimeMillis\n");
  }

  @Test
  void passesAMachineThatReadsTheClockIfThatIsAllowed() {
    assertThatNoException()
        .isThrownBy(() -> ones(ReadsTheClock.class).allowNondeterminism().repeat(SEED));
  }

  static class IteratesASet extends Tally {
    @Override
    public Long apply(Long delta, State state) {
      state.put("winner", Set.of("ann", "bob").iterator().next());
      return 0L;
    }
  }

  @Test
  void iteratesASetOfTwo() {
    assertThat(failure(ones(IteratesASet.class)).getMessage())
        .containsPattern("keys/winner was \"\\w+\" at first, but \"\\w+\" in a second JVM")
        .contains("suspects: IteratesASet calls Set.of\n");
  }

  static class IteratesAMap extends Tally {
    @Override
    public Long apply(Long delta, State state) {
      return Map.of("ann", 1L, "bob", 2L).values().iterator().next();
    }
  }

  static class UsesTheLocale extends Tally {
    @Override
    public Long apply(Long delta, State state) {
      return (long) "i".toUpperCase().charAt(0);
    }
  }

  static class UsesTheLocalesDigits extends Tally {
    @Override
    public Long apply(Long delta, State state) {
      return (long) String.format("%019d", delta).charAt(0);
    }
  }

  static class UsesTheTimeZone extends Tally {
    @Override
    public Long apply(Long delta, State state) {
      return (long) state.now().atZone(ZoneId.systemDefault()).getHour();
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(
      classes = {
        IteratesAMap.class,
        UsesTheLocale.class,
        UsesTheLocalesDigits.class,
        UsesTheTimeZone.class
      })
  void dependsOnItsJvm(Class<? extends Tally> machine) {
    assertThat(failure(ones(machine)).getMessage())
        .containsPattern("the result was \\d+ at first, but \\d+ in a second JVM")
        .contains("suspects: " + machine.getSimpleName() + " calls ");
  }

  static class CountsInAField extends Tally {
    private long sum;

    @Override
    public Long apply(Long delta, State state) {
      return sum += delta;
    }
  }

  @Test
  void keepsStateInAField() {
    assertThat(failure(ones(CountsInAField.class)).getMessage())
        .containsPattern("the result was 1 at first, but 2 when it ran again")
        .contains("suspects: CountsInAField has the field sum\n");
  }

  static class ThrowsOnOneMember extends Tally {
    private static ThrowsOnOneMember first;

    @Override
    public Long apply(Long delta, State state) {
      first = first == null ? this : first;
      if (this != first) {
        throw new IllegalStateException("no licence file");
      }
      return super.apply(delta, state);
    }
  }

  @Test
  void throwsOnOneMember() {
    assertThat(failure(ones(ThrowsOnOneMember.class)))
        .hasMessageContaining("at first, but a refusal (no licence file) when it ran again")
        .hasRootCauseMessage("no licence file");
  }

  static class LoopsForEver extends Tally {
    static volatile Thread spinning;

    @Override
    public Long apply(Long delta, State state) {
      spinning = Thread.currentThread();
      while (spinning != null) { // It ignores interrupts.
        Thread.onSpinWait();
      }
      return 0L;
    }
  }

  /** Last, so that no class is loaded within its short timeout. */
  @Test
  @Order(Integer.MAX_VALUE)
  void loopsForEver() {
    Thread thread;
    AssertionError failure;
    try {
      failure = failure(ones(LoopsForEver.class).timeout(Duration.ofMillis(500)));
    } finally {
      thread = LoopsForEver.spinning;
      LoopsForEver.spinning = null;
    }

    assertThat(failure).hasMessageContaining("of machine tally (1) has not returned for 500 ms");
    assertThat(failure.getCause()).hasStackTraceContaining("LoopsForEver.apply");
    assertThat(thread.isDaemon()).isTrue();
    Await.until("the simulation ends", () -> !thread.isAlive());
  }

  static class ReadsTooMuch extends Tally {
    @Override
    public Long apply(Long delta, State state) {
      for (int key = 0; key <= 1_000; key++) {
        state.get("key" + key, Long.class);
      }
      return 0L;
    }
  }

  @Test
  void readsTooMuch() {
    assertThat(failure(ones(ReadsTooMuch.class)))
        .hasMessageContainingAll("of machine tally (1) exceeds a limit", "more than 1000 lookups");
  }

  static class AddsTwice extends Tally {
    @Override
    public Long apply(Long delta, State state) {
      return super.apply(2 * delta, state);
    }
  }

  @Test
  void passesNewCodeOfTheSameVersion() {
    assertThatNoException()
        .isThrownBy(() -> ones(Tally.class).upgradeTo(AddsTwice.class).repeat(SEED));
  }

  static class ReadsTheSumAsText extends Tally {
    @Override
    public Long apply(Long delta, State state) {
      return (long) state.get("sum", String.class).orElse("").length();
    }
  }

  @Test
  void cannotDecodeAValueOfTheOldCode() {
    assertThat(failure(ones(Tally.class).upgradeTo(ReadsTheSumAsText.class)))
        .hasMessageContaining("the value of sum cannot be decoded");
  }

  sealed interface OldCommand {}

  record Claim(long id) implements OldCommand {}

  record Expire() implements OldCommand {}

  static class SetsTimers implements Machine<OldCommand, Long> {
    @Override
    public MachineType<OldCommand, Long> type() {
      return MachineType.of("jobs", OldCommand.class, Long.class);
    }

    @Override
    public Long apply(OldCommand command, State state) {
      if (command instanceof Claim claim) {
        state.schedule("job " + claim.id(), Duration.ofMinutes(claim.id()), new Expire());
      }
      return 0L;
    }
  }

  static class KnowsNoExpiry implements Machine<Claim, Long> {
    @Override
    public MachineType<Claim, Long> type() {
      return MachineType.of("jobs", Claim.class, Long.class);
    }

    @Override
    public Long apply(Claim command, State state) {
      return 0L;
    }
  }

  @Test
  void cannotDecodeATimerOfTheOldCode() {
    Simulation<OldCommand> simulation =
        Simulation.of(SetsTimers.class)
            .commands(random -> new Claim(random.nextInt(1_000)))
            .upgradeTo(KnowsNoExpiry.class);

    assertThat(failure(simulation)).hasMessageContaining("the timer's command cannot be decoded");
  }

  static class HasARandomQuery extends Tally {
    @Override
    public Long apply(Long delta, State state) {
      return 0L;
    }

    @Override
    public Long query(Long ignored, View view) {
      return System.nanoTime();
    }
  }

  @Test
  void answersAQueryFromSomethingElseThanItsKeys() {
    assertThat(failure(ones(HasARandomQuery.class).queries(random -> 7L)))
        .hasMessageContainingAll("query 7 of machine tally is not deterministic", "nanoTime");
  }

  static class BreaksAfterADay extends Tally {
    @Override
    public Long apply(Long delta, State state) {
      if (query(0L, state) == 0) {
        state.schedule("expiry", Duration.ofDays(1), Long.MIN_VALUE);
      }
      return super.apply(delta, state);
    }
  }

  @Test
  void breaksAnInvariantInATimerOfTomorrow() {
    Simulation<Long> simulation =
        ones(BreaksAfterADay.class)
            .setUp(List.of(1L))
            .invariant("positive", view -> view.get("sum", Long.class).orElseThrow() > 0);

    assertThat(failure(simulation).getMessage())
        .containsPattern("^invariant \"positive\" is broken after timer expiry of machine tally");
  }

  @Test
  @Tag("slow") // The kit draws the seeds of run(), so only .ci/part may depend on them.
  void theSeedOfAFailureRepeatsIt() {
    Simulation<Long> simulation =
        Simulation.of(Tally.class)
            .commands(random -> random.nextLong(10))
            .invariant("small", view -> view.get("sum", Long.class).orElseThrow() < 100);

    String first = catchThrowableOfType(AssertionError.class, simulation::run).getMessage();
    long seed = Long.parseLong(first.replaceAll("(?s).*repeat\\((\\d+)L\\)", "$1"));

    assertThat(first).startsWith("invariant \"small\" is broken").contains("the last commands");
    assertThat(catchThrowableOfType(AssertionError.class, () -> simulation.repeat(seed)))
        .hasMessage(first);
  }

  static class HasABug extends Tally {
    @Override
    public Long apply(Long delta, State state) {
      return delta / query(0L, state);
    }
  }

  @Test
  void throwsAnUnexpectedException() {
    assertThat(failure(ones(HasABug.class)))
        .hasMessageContaining(
            "of machine tally (1) threw an unexpected exception: java.lang.ArithmeticException")
        .hasCauseInstanceOf(ArithmeticException.class);
  }

  @Test
  void aTestThatExercisesNothingFails() {
    Simulation<Bank.Command> poor =
        Simulation.of(Bank.class).commands(random -> new Bank.Transfer("ann", "bob", 1));

    assertThat(failure(poor)).hasMessageContainingAll("refused every command", "insufficient");
    assertThat(failure(poor.setUp(List.of(new Bank.Deposit("ann", 0)))))
        .hasMessageContainingAll("the set-up failed", "amount must be 1 or more: 0");
  }

  static class NeedsAnArgument extends Tally {
    NeedsAnArgument(int ignored) {}
  }

  @Test
  void refusesATestThatCannotRun() {
    assertThatIllegalStateException()
        .isThrownBy(() -> Simulation.of(Tally.class).run())
        .withMessageContaining("call commands");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ones(Tally.class).run(0))
        .withMessage("runs: found 0, expected 1 or more");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ones(NeedsAnArgument.class).run())
        .withMessageContainingAll("NeedsAnArgument", "constructor without parameters");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ones(Tally.class).upgradeTo(Bank.class).run())
        .withMessageContainingAll("of machine bank", "of machine tally");
  }
}
