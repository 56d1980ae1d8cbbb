package io.balsa.machine;

import io.balsa.data.Checks;
import java.lang.reflect.AnnotatedElement;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Looks up the record component, sealed subtype or enum constant that a name in JSON refers to.
 * Both the Java name and the name given by {@link EncodedAs} are accepted.
 */
final class JsonNames<T> {
  private final Set<String> encoded = new LinkedHashSet<>();
  private final Map<String, T> byName = new HashMap<>();

  static String encoded(AnnotatedElement element, String javaName) {
    EncodedAs annotation = element.getAnnotation(EncodedAs.class);
    return annotation == null ? javaName : annotation.value();
  }

  /**
   * Registers an element under both names. An encoded name takes precedence over another element's
   * Java name, because stored data uses the encoded name.
   */
  void add(String encodedName, String javaName, T named) {
    Checks.argument(encoded.add(encodedName), "the name %s is used twice", encodedName);
    byName.put(encodedName, named);
    byName.putIfAbsent(javaName, named);
  }

  /** Returns the element with the given name, or null if the name is unknown. */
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
