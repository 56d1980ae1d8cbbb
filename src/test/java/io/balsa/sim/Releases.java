package io.balsa.sim;

import io.balsa.engine.machine.MachineCode;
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

  /** The code that defines a version. */
  Machine<?, ?> of(int version) {
    return version == first.version() ? first : last;
  }

  /** For a process: a new version stands beside the old one, and other new code replaces it. */
  MachineCode install(boolean isUpgraded) {
    boolean isSameVersion = first.version() == last.version();
    return isUpgraded && !isSameVersion ? code(first, last) : code(isUpgraded ? last : first);
  }

  /** For an oracle: the first code of each version. */
  MachineCode reference() {
    return install(first.version() != last.version());
  }

  private static MachineCode code(Machine<?, ?>... like) {
    return new MachineCode(
        List.of(like).stream().map(machine -> create(machine.getClass())).toList(), Set.of());
  }

  /** Why two runs of one command may differ. */
  String suspects() {
    String found = Suspects.in(List.of(first.getClass(), last.getClass()));
    if (first.getClass() == last.getClass() || first.version() != last.version()) {
      return found;
    }
    return "\n%s and %s both have version %s: a change in behaviour needs a new version%s"
        .formatted(
            first.getClass().getSimpleName(),
            last.getClass().getSimpleName(),
            first.version(),
            found);
  }
}
