package io.balsa.machine;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * What to tell Kotlin's users about their types. Goes by names: Balsa does not depend on Kotlin.
 */
final class KotlinTypes {
  static final String NULLABLE_RULE =
      "Kotlin's default values do not apply, so a component that may be missing must be nullable";

  private KotlinTypes() {}

  static boolean isKotlin(Class<?> type) {
    return Stream.of(type.getDeclaredAnnotations())
        .anyMatch(annotation -> annotation.annotationType().getName().equals("kotlin.Metadata"));
  }

  /** The cure for an unsupported type; empty if Kotlin did not compile it. */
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
