package io.balsa.cluster.machines;

import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.balsa.machine.View;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** A counter whose commands each make one mistake after they have counted. */
public final class FaultyMachine implements Machine<FaultyMachine.Mistake, Long> {
  static final MachineType<Mistake, Long> TYPE =
      MachineType.of("faulty", Mistake.class, Long.class);

  /** Looked for in the member's working directory. */
  static final String MARKER = "marker";

  enum Mistake {
    NONE,
    THROWS_ON_A_MARKED_MEMBER,
    READS_THE_CLOCK,
    ITERATES_A_SET,
    READS_TOO_MUCH,
    OVERFLOWS_ITS_STACK,
    EXHAUSTS_THE_HEAP,
    EXHAUSTS_THE_HEAP_IN_A_TIMER,
    /** The command of that timer. Until the member is marked, it only sets the timer again. */
    EXHAUSTS_THE_HEAP_ONCE_MARKED,
    SCHEDULES_250_REWRITES,
    REWRITES_500_LONG_KEYS,
    TAKES_SEVEN_SECONDS,
    NEVER_RETURNS
  }

  @Override
  public MachineType<Mistake, Long> type() {
    return TYPE;
  }

  @Override
  public Long apply(Mistake mistake, State state) {
    if (mistake == Mistake.EXHAUSTS_THE_HEAP_ONCE_MARKED && !isMarked()) {
      scheduleGreedyTimer(state);
      return query(mistake, state);
    }
    long count = state.get("count", Long.class).orElse(0L) + 1;
    state.put("count", count);
    switch (mistake) {
      case NONE -> {}
      case THROWS_ON_A_MARKED_MEMBER -> {
        if (isMarked()) {
          throw new ArithmeticException("only on this member");
        }
      }
      case READS_THE_CLOCK -> state.put("time", System.nanoTime());
      case ITERATES_A_SET -> state.put("first", evenNumbers().iterator().next());
      case READS_TOO_MUCH ->
          IntStream.range(0, 1_000_000).forEach(key -> state.get("key" + key, Long.class));
      case OVERFLOWS_ITS_STACK -> state.put("valid", "a ".repeat(1_000_000).matches("(\\w|\\s)*"));
      case EXHAUSTS_THE_HEAP, EXHAUSTS_THE_HEAP_ONCE_MARKED ->
          state.put("length", new long[1 << 30].length);
      case EXHAUSTS_THE_HEAP_IN_A_TIMER -> scheduleGreedyTimer(state);
      case SCHEDULES_250_REWRITES -> {
        for (int i = 0; i < 250; i++) {
          state.schedule(count + "/" + i, Duration.ofSeconds(2), Mistake.REWRITES_500_LONG_KEYS);
        }
      }
      case REWRITES_500_LONG_KEYS ->
          IntStream.range(0, 500).forEach(key -> state.put(key + "k".repeat(250), count));
      case TAKES_SEVEN_SECONDS -> spin(TimeUnit.SECONDS.toNanos(7));
      case NEVER_RETURNS -> spin(Long.MAX_VALUE);
    }
    return count;
  }

  @Override
  public Long query(Mistake ignored, View view) {
    return view.get("count", Long.class).orElse(0L);
  }

  private static boolean isMarked() {
    return Files.exists(Path.of(MARKER));
  }

  private static void scheduleGreedyTimer(State state) {
    state.schedule("greedy", Duration.ofSeconds(1), Mistake.EXHAUSTS_THE_HEAP_ONCE_MARKED);
  }

  /**
   * Each JVM draws the slot at which iterations begin. Even numbers fill the table without long
   * gaps, so two JVMs hardly ever begin with the same one.
   */
  private static Set<Integer> evenNumbers() {
    return Set.of(IntStream.range(0, 100_000).mapToObj(i -> 2 * i).toArray(Integer[]::new));
  }

  /** Keeps a processor busy and ignores interrupts, as an accidental loop does. */
  private static void spin(long nanos) {
    long start = System.nanoTime();
    while (System.nanoTime() - start < nanos) {
      Thread.onSpinWait();
    }
  }
}
