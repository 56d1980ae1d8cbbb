package io.balsa.machine;

import io.balsa.data.Checks;
import java.lang.reflect.AnnotatedElement;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** Finds components, variants or enum constants by their encoded name or their Java name. */
final class JsonNames<T> {
  private final Set<String> encoded = new LinkedHashSet<>();
  private final Map<String, T> byName = new HashMap<>();

  static String encoded(AnnotatedElement element, String javaName) {
    EncodedAs annotation = element.getAnnotation(EncodedAs.class);
    return annotation == null ? javaName : annotation.value();
  }

  /** An encoded name takes precedence over another's Java name, since stored bytes use it. */
  void add(String encodedName, String javaName, T named) {
    Checks.argument(encoded.add(encodedName), "the name %s is used twice", encodedName);
    byName.put(encodedName, named);
    byName.putIfAbsent(javaName, named);
  }

  /** Null if the name is unknown. */
  T get(String name) {
    return byName.get(name);
  }

  boolean isEmpty() {
    return encoded.isEmpty();
  }

  String expected() {
    return "one of " + encoded;
  }
}
