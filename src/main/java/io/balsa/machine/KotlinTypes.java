package io.balsa.machine;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * Recognizes Kotlin classes, so that the JSON codec's error messages can give Kotlin-specific
 * advice. It compares class names, because Balsa does not depend on Kotlin.
 */
final class KotlinTypes {
  static final String NULLABLE_RULE =
      "Kotlin's default values do not apply, so a component that may be missing must be nullable";

  private KotlinTypes() {}

  static boolean isKotlin(Class<?> type) {
    return Stream.of(type.getDeclaredAnnotations())
        .anyMatch(annotation -> annotation.annotationType().getName().equals("kotlin.Metadata"));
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
