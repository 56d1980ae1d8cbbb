package io.balsa.machine.testkit;

import io.balsa.machine.Machine;
import io.balsa.machine.View;
import io.balsa.sim.Application;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Tests an application's state machine. It runs the {@link Machine} on simulated clusters under
 * crashes, partitions, disk faults, clock jumps and membership changes, and then replays its
 * commands in a second JVM.
 *
 * <p>Not thread-safe. Arguments must not be null. The functions passed in are called on another
 * thread, one at a time.
 *
 * <h2>Failures</h2>
 *
 * <p>A run throws an {@link AssertionError} with its seed in these cases:
 *
 * <ul>
 *   <li>The machine is not deterministic, unless that is {@linkplain #allowNondeterminism allowed}.
 *       Each command runs again on the same state, and its result and writes must be equal; this
 *       detects clocks, random numbers and state in fields. The error names the command, the first
 *       key or result that differed, and suspect calls in the machine's class and its superclasses.
 *   <li>A value or timer cannot be decoded. The error names the key or timer.
 *   <li>An invariant is violated. The error lists the last commands.
 *   <li>A call exceeds a limit on reads, writes or the result.
 *   <li>The machine throws an unexpected exception. A machine refuses a command by throwing, so
 *       some exceptions are expected: the application's own, {@link IllegalArgumentException},
 *       {@link IllegalStateException} and {@link UnsupportedOperationException}. Even these must
 *       have a message.
 *   <li>A call exceeds the {@linkplain #timeout(Duration) timeout}. The error has its stack trace.
 *       If the code ignores interrupts, its daemon thread runs until the JVM exits.
 *   <li>Every command is refused, so that the test has checked nothing.
 *   <li>A command or timer takes effect twice, or a query is not linearizable.
 * </ul>
 *
 * <h2>The second JVM</h2>
 *
 * <p>Simulated members share a JVM, which hides a dependence on the locale, the time zone, identity
 * hash codes, or the iteration order of {@code Set.of} and {@code Map.of}. So after the last run, a
 * child process with the same class path replays all commands in another locale and time zone. It
 * inherits no system properties.
 *
 * <p>Each JVM picks the iteration order of {@code Set.of} and {@code Map.of} at random. Half of the
 * time, the child would thus iterate a two-element set in the same order as the first JVM, and
 * reveal nothing. The test kit therefore starts child JVMs until one iterates every two-element set
 * in the opposite order. That takes eight brief starts on average. The probability of finding no
 * such JVM is below one in a billion.
 *
 * <p>The replay can still miss a bug by chance. One case is code that uses only the first of three
 * or more elements. Another is code that depends on identity hash codes, such as a {@code HashMap}
 * with enum keys.
 *
 * @param <C> the type of commands and queries
 */
public final class Simulation<C> {
  private static final int RUNS = 5;

  private final Class<? extends Machine<?, ?>> machine;
  private final Map<String, Predicate<View>> invariants = new LinkedHashMap<>();
  private Class<? extends Machine<?, ?>> upgrade;
  private List<? extends C> setUp = List.of();
  private Function<Random, ? extends C> commands;
  private Function<Random, ? extends C> queries;
  private Duration timeout = Duration.ofSeconds(5);
  private boolean isDeterministic = true;

  private Simulation(Class<? extends Machine<?, ?>> machine) {
    this.machine = Objects.requireNonNull(machine, "machine");
  }

  /**
   * Creates a simulation of a machine.
   *
   * @param machine a class with a no-argument constructor; every start of a member, and the second
   *     JVM, creates a new instance
   */
  public static <C> Simulation<C> of(Class<? extends Machine<C, ?>> machine) {
    return new Simulation<>(machine);
  }

  /** Sets the commands that each run begins with, in this order. None of them may be refused. */
  public Simulation<C> setUp(List<? extends C> commands) {
    setUp = List.copyOf(commands);
    return this;
  }

  /**
   * Sets the command generator, which four concurrent clients call. Required.
   *
   * @param next must use only the {@code Random} passed to it, or a seed will not reproduce a run
   */
  public Simulation<C> commands(Function<Random, ? extends C> next) {
    commands = Objects.requireNonNull(next, "commands");
    return this;
  }

  /** Sets the query generator, like {@link #commands(Function)}. By default there are none. */
  public Simulation<C> queries(Function<Random, ? extends C> next) {
    queries = Objects.requireNonNull(next, "queries");
    return this;
  }

  /**
   * Adds a condition that must hold after the set-up, and after every later command and timer.
   *
   * @param holds may also fail by throwing; its view has no limits
   * @throws IllegalArgumentException if an invariant with this name exists
   */
  public Simulation<C> invariant(String name, Predicate<View> holds) {
    Objects.requireNonNull(name, "name");
    if (invariants.putIfAbsent(name, Objects.requireNonNull(holds, "holds")) != null) {
      throw new IllegalArgumentException("there is already an invariant \"" + name + "\"");
    }
    return this;
  }

  /**
   * Performs a rolling upgrade to new code during each run. A higher version is installed beside
   * the old one. Code of the same version replaces it, so old and new code alternate on the same
   * values and timers.
   */
  public Simulation<C> upgradeTo(Class<? extends Machine<?, ?>> next) {
    upgrade = Objects.requireNonNull(next, "upgrade");
    return this;
  }

  /**
   * Sets how long one command, query or invariant may take; 5 seconds by default. There is no limit
   * under a debugger.
   *
   * @throws IllegalArgumentException if the limit is not positive
   */
  public Simulation<C> timeout(Duration limit) {
    if (limit.isNegative() || limit.isZero()) {
      throw new IllegalArgumentException("timeout: found " + limit + ", expected more than zero");
    }
    timeout = limit;
    return this;
  }

  /**
   * Disables the determinism check. Balsa does not need determinism, but the kit checks it by
   * default, because a difference is usually a mistake: state in a field is lost with the leader,
   * and keys that depend on the locale differ from one leader to the next. A seed may not reproduce
   * a failure of a nondeterministic machine.
   */
  public Simulation<C> allowNondeterminism() {
    isDeterministic = false;
    return this;
  }

  /** Simulates 5 clusters, as {@link #run(int)} does. */
  public void run() {
    run(RUNS);
  }

  /**
   * Simulates the given number of clusters, each with a new random seed, 30 simulated seconds of
   * faults and a few hundred commands. One run takes about a second. The clocks jump forward to
   * pending timers, by up to a year at a time.
   *
   * @param runs 1 or more
   * @throws AssertionError at the first failure, with its cause and its seed
   * @throws IllegalArgumentException if {@code runs} is not positive, a machine cannot be
   *     instantiated, or the upgrade has another name or a lower version
   * @throws IllegalStateException if {@link #commands(Function)} was not called
   */
  public void run(int runs) {
    if (runs < 1) {
      throw new IllegalArgumentException("runs: found " + runs + ", expected 1 or more");
    }
    simulate(new Random().longs(runs, 0, 1_000_000_000_000L).toArray());
  }

  /**
   * Reproduces the run with this seed, and throws like {@link #run(int)}. A seed gives the same
   * commands and faults as long as the test, the machine and the version of Balsa stay the same.
   */
  public void repeat(long seed) {
    simulate(new long[] {seed});
  }

  private void simulate(long[] seeds) {
    if (commands == null) {
      throw new IllegalStateException("there is no source of commands: call commands(...) first");
    }
    QuietLoader.trial()
        .accept(
            new Application(
                machine, upgrade, setUp, commands, queries, invariants, timeout, isDeterministic),
            seeds);
  }
}
