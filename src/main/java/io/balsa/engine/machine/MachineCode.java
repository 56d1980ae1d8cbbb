package io.balsa.engine.machine;

import io.balsa.data.Checks;
import io.balsa.machine.Machine;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The machines that are installed on one member, and the commands that it must skip. Immutable. */
public final class MachineCode {
  public static final MachineCode NONE = new MachineCode(List.of(), Set.of());

  private final SortedMap<String, SortedMap<Integer, Machine<?, ?>>> machines = new TreeMap<>();
  private final Set<Long> skipped;

  /**
   * Takes any number of versions of each machine.
   *
   * @param skipped ids of commands that are refused without running
   * @throws IllegalArgumentException if a version is below 1 or installed twice
   */
  public MachineCode(List<? extends Machine<?, ?>> installed, Set<Long> skipped) {
    this.skipped = Set.copyOf(skipped);
    for (Machine<?, ?> machine : installed) {
      String name = machine.type().name();
      int version = machine.version();
      Checks.argument(version > 0, "machine %s: version must be 1 or more: %d", name, version);
      Machine<?, ?> other =
          machines.computeIfAbsent(name, first -> new TreeMap<>()).put(version, machine);
      Checks.argument(other == null, "machine %s: version %d is installed twice", name, version);
    }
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
    return List.copyOf(machines.getOrDefault(name, Collections.emptySortedMap()).keySet());
  }

  /**
   * The code that the cluster runs.
   *
   * @throws MissingMachineException if it is not installed
   */
  public Machine<?, ?> require(String name, int version) {
    Machine<?, ?> machine = machines.getOrDefault(name, Collections.emptySortedMap()).get(version);
    if (machine == null) {
      throw new MissingMachineException(name, version, versions(name));
    }
    return machine;
  }

  public boolean skips(long commandId) {
    return skipped.contains(commandId);
  }

  /** The ids of the commands to skip, as operators see them. */
  public List<String> skipped() {
    return skipped.stream().map(MachineCode::idText).sorted().toList();
  }

  /** A command's id as operators see it. */
  public static String idText(long commandId) {
    return HexFormat.of().toHexDigits(commandId);
  }
}
