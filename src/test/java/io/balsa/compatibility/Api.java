package io.balsa.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A set of signatures. In a file, each type is followed by its facts, indented. */
record Api(SortedSet<Signature> signatures) {
  private static final String INDENT = "  ";

  static Api of(Collection<Class<?>> types) {
    return new Api(
        types.stream()
            .flatMap(type -> Signature.of(type).stream())
            .collect(Collectors.toCollection(TreeSet::new)));
  }

  static Api read(Path file) throws IOException {
    SortedSet<Signature> signatures = new TreeSet<>();
    String type = null;
    for (String line : Files.readAllLines(file)) {
      if (line.startsWith(INDENT)) {
        signatures.add(new Signature(type, line.strip()));
      } else {
        type = line;
      }
    }
    return new Api(signatures);
  }

  void write(Path file) throws IOException {
    StringBuilder text = new StringBuilder();
    String type = null;
    for (Signature signature : signatures) {
      if (!signature.type().equals(type)) {
        type = signature.type();
        text.append(type).append('\n');
      }
      text.append(INDENT).append(signature.text()).append('\n');
    }
    Files.writeString(file, text);
  }

  Api without(Api other) {
    SortedSet<Signature> rest = new TreeSet<>(signatures);
    rest.removeAll(other.signatures);
    return new Api(rest);
  }

  /** What would break a program that was written against {@code released}. */
  List<String> breaks(Api released) {
    List<String> found = new ArrayList<>();
    for (Signature old : released.without(this).signatures) {
      if (!signatures.contains(old.lifted())) {
        found.add("removed or changed: " + old);
      }
    }
    Set<String> implementable = released.implementableTypes();
    for (Signature added : without(released).signatures) {
      if (added.isAbstractMethod() && implementable.contains(added.type())) {
        found.add("new abstract method: " + added);
      }
    }
    return found;
  }

  /** Interfaces that are not sealed, and classes that have a constructor. */
  private Set<String> implementableTypes() {
    return signatures.stream()
        .filter(each -> each.text().matches("@?interface(<.*)?|(protected )?new\\(.*"))
        .map(Signature::type)
        .collect(Collectors.toSet());
  }
}
