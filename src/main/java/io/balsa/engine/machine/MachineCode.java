package io.balsa.engine.machine;

import io.balsa.data.Checks;
import io.balsa.machine.Machine;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The machines that are installed on one member. Immutable. */
public final class MachineCode {
  public static final MachineCode NONE = new MachineCode(List.of(), Set.of());

  private final SortedMap<String, NavigableMap<Integer, Program<?, ?>>> machines = new TreeMap<>();
  private final Set<Long> skipped;

  /**
   * Takes any number of versions of each machine.
   *
   * @param skipped ids of commands of cluster version 3 that are refused without running
   * @throws IllegalArgumentException if a version is below 1 or installed twice, or if a codec
   *     refuses its machine's types
   */
  public MachineCode(List<? extends Machine<?, ?>> installed, Set<Long> skipped) {
    this.skipped = Set.copyOf(skipped);
    installed.forEach(machine -> add(Program.of(machine)));
  }

  private void add(Program<?, ?> program) {
    String name = program.type().name();
    int version = program.version();
    Checks.argument(version > 0, "machine %s: version must be 1 or more: %d", name, version);
    try {
      program.type().codec().check(program.type());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("machine " + name + ": " + e.getMessage(), e);
    }
    Program<?, ?> other =
        machines.computeIfAbsent(name, first -> new TreeMap<>()).put(version, program);
    Checks.argument(other == null, "machine %s: version %d is installed twice", name, version);
  }

  public boolean isEmpty() {
    return machines.isEmpty();
  }

  /** In alphabetical order. */
  public Set<String> names() {
    return Collections.unmodifiableSet(machines.keySet());
  }

  /** In ascending order; none for an unknown machine. */
  public List<Integer> versions(String name) {
    return List.copyOf(machines.getOrDefault(name, Collections.emptyNavigableMap()).keySet());
  }

  /**
   * The code that this member runs while a version is active: that version, or else the next higher
   * one, or else the highest. Null if the machine is not installed.
   */
  public Program<?, ?> nearest(String name, int active) {
    NavigableMap<Integer, Program<?, ?>> versions = machines.get(name);
    if (versions == null) {
      return null;
    }
    return Objects.requireNonNullElse(versions.ceilingEntry(active), versions.lastEntry())
        .getValue();
  }

  public Set<Long> skipped() {
    return skipped;
  }
}
