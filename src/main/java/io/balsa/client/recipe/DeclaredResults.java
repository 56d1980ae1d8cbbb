package io.balsa.client.recipe;

import io.balsa.data.Checks;
import io.balsa.machine.Returns;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Finds the {@code T} of a command that implements {@code Returns<T>}. Any thread. */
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
   * The class of the command's result.
   *
   * @throws IllegalArgumentException if it declares a generic type or a type variable
   */
  @SuppressWarnings("unchecked") // The compiler allows a class only one T.
  static <T> Class<T> of(Returns<T> command) {
    return (Class<T>) CLASSES.get(command.getClass());
  }

  /** The {@code T} in terms of this type's own arguments; null unless it is a {@code Returns}. */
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
