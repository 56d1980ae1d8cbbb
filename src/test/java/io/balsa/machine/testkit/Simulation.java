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
 * Runs a machine on simulated clusters under crashes, partitions, disk faults, clock jumps and
 * membership changes, and then replays its commands in a second JVM.
 *
 * <p>It throws an {@link AssertionError} with a seed if the machine breaks an invariant, exceeds a
 * limit, throws an unexpected exception, cannot decode a value or timer, does not return, or
 * refuses every command; and, unless that is {@linkplain #allowNondeterminism allowed}, if it is
 * not deterministic. Expected are the application's own exceptions, {@link
 * IllegalArgumentException}, {@link IllegalStateException} and {@link
 * UnsupportedOperationException}, each with a message.
 *
 * <p>Not thread-safe. The functions that it takes are called on another thread, one at a time.
 *
 * @param <C> commands and queries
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
   * Begins the test of a machine.
   *
   * @param machine needs a constructor without parameters, because each member and the second JVM
   *     create their own instance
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
   * Sets the source of commands. Required.
   *
   * @param next must depend only on its argument, or a seed will not repeat a run
   */
  public Simulation<C> commands(Function<Random, ? extends C> next) {
    commands = Objects.requireNonNull(next, "commands");
    return this;
  }

  /** Sets the source of queries, like {@link #commands}. By default there are none. */
  public Simulation<C> queries(Function<Random, ? extends C> next) {
    queries = Objects.requireNonNull(next, "queries");
    return this;
  }

  /**
   * Adds a condition that must hold after the set-up, and after every later command and timer.
   *
   * @param holds may also fail by throwing; its view has no limits
   * @throws IllegalArgumentException if the name is taken
   */
  public Simulation<C> invariant(String name, Predicate<View> holds) {
    Objects.requireNonNull(name, "name");
    if (invariants.putIfAbsent(name, Objects.requireNonNull(holds, "holds")) != null) {
      throw new IllegalArgumentException("there is already an invariant \"" + name + "\"");
    }
    return this;
  }

  /**
   * Restarts the members with new code during each run, one by one. A higher version is installed
   * beside the old one. Code of the same version replaces it, so old and new code take turns on the
   * same values and timers.
   */
  public Simulation<C> upgradeTo(Class<? extends Machine<?, ?>> next) {
    upgrade = Objects.requireNonNull(next, "upgrade");
    return this;
  }

  /**
   * Sets how long one command, query or invariant may take; 5 seconds by default. There is no limit
   * under a debugger.
   *
   * @throws IllegalArgumentException unless it is positive
   */
  public Simulation<C> timeout(Duration limit) {
    if (limit.isNegative() || limit.isZero()) {
      throw new IllegalArgumentException("timeout: found " + limit + ", expected more than zero");
    }
    timeout = limit;
    return this;
  }

  /**
   * Lets a command or query do something else each time it runs. Balsa does not need determinism.
   * But by default the kit checks it, because a difference is usually a mistake: state in a field
   * is lost with the leader, and keys that depend on the locale differ from one leader to the next.
   * A seed may also not repeat a failure of such a machine.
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
   * Simulates some clusters, each with a new random seed.
   *
   * @param runs 1 or more
   * @throws AssertionError at the first failure, with its cause and its seed
   * @throws IllegalArgumentException if a machine cannot be created, or the upgrade has another
   *     name or a lower version
   * @throws IllegalStateException if there is no source of commands
   */
  public void run(int runs) {
    if (runs < 1) {
      throw new IllegalArgumentException("runs: found " + runs + ", expected 1 or more");
    }
    simulate(new Random().longs(runs, 0, 1_000_000_000_000L).toArray());
  }

  /**
   * Simulates the one cluster of a seed, and throws like {@link #run(int)}. A seed gives the same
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
