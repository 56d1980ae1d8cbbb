package io.balsa.sim;

import io.balsa.engine.machine.MachineCode;
import io.balsa.engine.machine.Program;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Set;

/**
 * The application's code before and after its upgrade. Every process gets new instances, so state
 * in a field differs between members.
 */
final class Releases {
  private final Machine<?, ?> first;
  private final Machine<?, ?> last;
  private final Program<?, ?> firstProgram;
  private final Program<?, ?> lastProgram;

  /**
   * @param upgrade null for none
   * @throws IllegalArgumentException if a class cannot be instantiated, or is no upgrade
   */
  Releases(Class<?> machine, Class<?> upgrade) {
    first = create(machine);
    last = upgrade == null ? first : create(upgrade);
    if (!last.type().name().equals(type().name()) || last.version() < first.version()) {
      throw new IllegalArgumentException(
          "upgrade: found version %s of machine %s, expected version %s or later of machine %s"
              .formatted(last.version(), last.type().name(), first.version(), type().name()));
    }
    firstProgram = program(first);
    lastProgram = program(last);
  }

  private static Program<?, ?> program(Machine<?, ?> machine) {
    return new MachineCode(List.of(machine), Set.of()).runnable(machine.type().name(), 1);
  }

  private static Machine<?, ?> create(Class<?> type) {
    try {
      Constructor<?> constructor = type.getDeclaredConstructor();
      constructor.setAccessible(true);
      return (Machine<?, ?>) constructor.newInstance();
    } catch (InvocationTargetException e) {
      throw new IllegalArgumentException(
          "the constructor of " + type.getName() + " threw " + e.getCause(), e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException(
          type.getName() + " must be a concrete class with a constructor without parameters", e);
    }
  }

  /** As the clients know it. */
  MachineType<?, ?> type() {
    return first.type();
  }

  int lastVersion() {
    return last.version();
  }

  /** The code that a member may run while a version is active. */
  List<Machine<?, ?>> of(int version) {
    if (first.version() == last.version()) {
      return first == last ? List.of(first) : List.of(first, last);
    }
    return List.of(version == first.version() ? first : last);
  }

  boolean isUpgrade(Program<?, ?> program) {
    return program.code().getClass() != first.getClass();
  }

  /** For a process: a new version stands beside the old one, and other new code replaces it. */
  MachineCode install(boolean isUpgraded) {
    boolean isSameVersion = first.version() == last.version();
    return isUpgraded && !isSameVersion ? code(first, last) : code(isUpgraded ? last : first);
  }

  /** For an oracle: an instance that no member has. */
  Program<?, ?> reference(boolean isUpgraded) {
    return isUpgraded ? lastProgram : firstProgram;
  }

  private static MachineCode code(Machine<?, ?>... like) {
    return new MachineCode(
        List.of(like).stream().map(machine -> create(machine.getClass())).toList(), Set.of());
  }

  /** Why two runs of one command may differ. */
  String suspects() {
    return Suspects.in(List.of(first.getClass(), last.getClass()))
        + "\nif that is intended, call allowNondeterminism()";
  }
}
