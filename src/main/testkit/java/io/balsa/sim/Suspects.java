package io.balsa.sim;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** Explains a difference that a run has found: looks for the usual causes in a machine's class. */
final class Suspects {
  private static final Pattern CALL =
      Pattern.compile(
          "Method java/[\\w/]+/(System\\.(currentTimeMillis|nanoTime|identityHashCode|getenv"
              + "|getProperty)|\\w+\\.now|Clock\\.system\\w*|Math\\.random|UUID\\.randomUUID"
              + "|ThreadLocalRandom\\.current|(Set|Map)\\.(of|ofEntries|copyOf)"
              + "|Collectors\\.toUnmodifiable(Set|Map)|\\w+\\.(getDefault|systemDefault)"
              + "|String\\.(format|formatted|toLowerCase|toUpperCase)):(?!\\(Ljava/util/Locale)");

  private Suspects() {}

  /** A line break and a list; empty if nothing is suspect. */
  static String in(List<Class<?>> machines) {
    Set<String> found = new TreeSet<>();
    for (Class<?> machine : machines) {
      for (Class<?> type = machine; type != Object.class; type = type.getSuperclass()) {
        String name = type.getSimpleName();
        CALL.matcher(disassemble(type))
            .results()
            .forEach(call -> found.add(name + " calls " + call.group(1)));
        Stream.of(type.getDeclaredFields())
            .filter(Suspects::mayChange)
            .forEach(field -> found.add(name + " has the field " + field.getName()));
      }
    }
    return found.isEmpty() ? "" : "\nsuspects: " + String.join("; ", found);
  }

  private static boolean mayChange(Field field) {
    return !field.isSynthetic()
        && (!Modifier.isFinal(field.getModifiers())
            || field.getType().isArray()
            || field.getType().getPackageName().startsWith("java.util"));
  }

  /** Empty without a JDK. */
  private static String disassemble(Class<?> type) {
    URL file = type.getResource("/" + type.getName().replace('.', '/') + ".class");
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    if (file != null) {
      ToolProvider.findFirst("javap")
          .ifPresent(javap -> javap.run(out, out, "-p", "-c", file.toString()));
    }
    return text.toString();
  }
}
