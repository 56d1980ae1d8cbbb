package io.balsa.machine;

import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Recognizes Kotlin classes, so that the JSON codec can apply their default values and give
 * Kotlin-specific advice. It compares class names, because Balsa does not depend on Kotlin.
 */
final class KotlinTypes {
  static final String NULLABLE_RULE =
      "a component that may be missing must be nullable or have a default value";
  private static final String MARKER = "kotlin.jvm.internal.DefaultConstructorMarker";

  private KotlinTypes() {}

  static boolean isKotlin(Class<?> type) {
    return Stream.of(type.getDeclaredAnnotations())
        .anyMatch(annotation -> annotation.annotationType().getName().equals("kotlin.Metadata"));
  }

  /**
   * Returns the constructor that Kotlin generates if any of these parameters has a default value.
   * It also takes a bit mask for each 32 parameters, and a marker that is always null.
   */
  static Optional<Constructor<?>> constructorWithDefaults(Class<?> type, Class<?>[] parameters) {
    int count = parameters.length;
    for (Constructor<?> candidate : type.getDeclaredConstructors()) {
      Class<?>[] found = candidate.getParameterTypes();
      if (found.length == count + masks(count) + 1
          && found[found.length - 1].getName().equals(MARKER)
          && Arrays.equals(found, 0, count, parameters, 0, count)) {
        return Optional.of(candidate);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the arguments for {@link #constructorWithDefaults}. A missing parameter gets its
   * default value if it has one, and otherwise the given value.
   */
  static Object[] arguments(Object[] values, IntPredicate isMissing) {
    int[] masks = new int[masks(values.length)];
    for (int i = 0; i < values.length; i++) {
      masks[i / Integer.SIZE] |= isMissing.test(i) ? 1 << (i % Integer.SIZE) : 0;
    }
    Object[] arguments = Arrays.copyOf(values, values.length + masks.length + 1);
    for (int i = 0; i < masks.length; i++) {
      arguments[values.length + i] = masks[i];
    }
    return arguments;
  }

  private static int masks(int parameters) {
    return (parameters + Integer.SIZE - 1) / Integer.SIZE;
  }

  /** Returns advice on replacing an unsupported type, or empty if it is not a Kotlin type. */
  static Optional<String> advice(Class<?> type) {
    if (type.getName().equals("kotlin.Unit")) {
      return Optional.of("declare the result as Void, and return null");
    }
    return isKotlin(type)
        ? Optional.of(
            "use a data class with @JvmRecord, a sealed interface of such classes and of objects, or a Codec of your own")
        : Optional.empty();
  }
}
