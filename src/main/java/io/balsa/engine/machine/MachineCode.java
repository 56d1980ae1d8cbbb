package io.balsa.engine.machine;

import io.balsa.data.Checks;
import io.balsa.data.Text;
import io.balsa.machine.Machine;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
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
    for (Machine<?, ?> machine : installed) { // Eclipse's compiler rejects this as a lambda.
      add(Program.of(machine));
    }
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
   * one. Null if it has neither, because a lower version may not understand the machine's keys.
   */
  public Program<?, ?> runnable(String name, int active) {
    Map.Entry<Integer, Program<?, ?>> found =
        machines.getOrDefault(name, Collections.emptyNavigableMap()).ceilingEntry(active);
    return found == null ? null : found.getValue();
  }

  /**
   * Why no code is {@link #runnable}.
   *
   * @param member how the reader knows this member
   */
  public String whyNotRunnable(String name, int active, String member) {
    NavigableMap<Integer, Program<?, ?>> versions = machines.get(name);
    return versions == null
        ? Text.format("machine %s is active, but not installed on %s", name, member)
        : Text.format(
            "machine %s is active in version %d, but only version %d is installed on %s",
            name, active, versions.lastKey(), member);
  }

  public Set<Long> skipped() {
    return skipped;
  }
}
