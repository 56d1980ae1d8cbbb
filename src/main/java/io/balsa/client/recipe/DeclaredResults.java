package io.balsa.client.recipe;

import io.balsa.data.Checks;
import io.balsa.machine.Returns;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Finds the result class of a state machine command by reflection, so that the client can decode
 * the result. For a command that implements {@code Returns<Receipt>}, it finds {@code Receipt}.
 * This class is thread-safe.
 */
final class DeclaredResults {
  private static final ClassValue<Class<?>> CLASSES =
      new ClassValue<>() {
        @Override
        protected Class<?> computeValue(Class<?> command) {
          Type result = argumentOfReturns(command);
          Checks.argument(
              result instanceof Class<?>,
              "%s declares Returns<%s>, expected a class without type arguments, such as a record",
              command.getName(),
              result.getTypeName());
          return (Class<?>) result;
        }
      };

  private DeclaredResults() {}

  /**
   * Returns the class of the command's result.
   *
   * @throws IllegalArgumentException if the declared result is a generic type or a type variable
   */
  @SuppressWarnings("unchecked") // A class can implement Returns with only one T.
  static <T> Class<T> of(Returns<T> command) {
    return (Class<T>) CLASSES.get(command.getClass());
  }

  /**
   * Resolves the {@code T} of {@code Returns<T>} in terms of the given type's arguments. Returns
   * null if the type does not implement that interface.
   */
  private static Type argumentOfReturns(Type type) {
    if (type instanceof ParameterizedType generic) {
      Class<?> raw = (Class<?>) generic.getRawType();
      Type result = argumentOfReturns(raw);
      int index = result == null ? -1 : List.of(raw.getTypeParameters()).indexOf(result);
      return index < 0 ? result : generic.getActualTypeArguments()[index];
    }
    Class<?> plain = (Class<?>) type;
    if (plain == Returns.class) {
      return plain.getTypeParameters()[0];
    }
    return Stream.concat(
            Stream.of(plain.getGenericInterfaces()),
            Stream.ofNullable(plain.getGenericSuperclass()))
        .map(DeclaredResults::argumentOfReturns)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }
}
