package io.balsa.build;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;

/**
 * The classes that the API reaches, relocated. A class reaches those that it refers to or names in
 * a string, and a service reaches its providers.
 */
final class Classes {
  private static final String SUFFIX = ".class";
  static final String SERVICES = "META-INF/services/";
  // The compiler writes a concatenation as one constant, with \1 for each variable.
  private static final Pattern RECIPE = Pattern.compile("(\\w+/[\\w/]+)\1(\\w+)");

  // These four use the original names.
  private final Map<String, Library> origins = new HashMap<>();
  private final Map<String, List<String>> providers = new HashMap<>();
  private final Set<String> reached = new HashSet<>();
  private final Deque<String> pending = new ArrayDeque<>();

  private final SortedMap<String, byte[]> files = new TreeMap<>();
  private final SortedMap<String, List<String>> services = new TreeMap<>();
  private final Set<String> applicationTypes = new HashSet<>();

  Classes(List<Library> libraries) {
    libraries.forEach(this::index);
    addAllThatTheApiReaches();
  }

  /** Adds a library with more API, and returns the class files that were not reached without it. */
  SortedMap<String, byte[]> extend(Library library) {
    Set<String> before = Set.copyOf(files.keySet());
    index(library);
    addAllThatTheApiReaches();
    SortedMap<String, byte[]> added = new TreeMap<>(files);
    added.keySet().removeAll(before);
    return added;
  }

  private void addAllThatTheApiReaches() {
    origins.keySet().stream().filter(Relocation::isApi).forEach(this::reach);
    while (!pending.isEmpty()) {
      add(pending.remove());
    }
  }

  /** The class files by their new paths. */
  SortedMap<String, byte[]> files() {
    return files;
  }

  /** The providers of each bundled service, by their new binary names. */
  SortedMap<String, List<String>> services() {
    return services;
  }

  /** The classes that the JDK or the application must have. */
  Set<String> applicationTypes() {
    return applicationTypes;
  }

  private void index(Library library) {
    library
        .files()
        .forEach(
            (path, content) -> {
              if (path.endsWith(SUFFIX) && !path.endsWith("-info" + SUFFIX)) {
                origins.put(path.substring(0, path.length() - SUFFIX.length()), library);
              } else if (path.startsWith(SERVICES)) {
                String service = path.substring(SERVICES.length()).replace('.', '/');
                new String(content, UTF_8)
                    .lines()
                    .map(line -> line.replaceFirst("#.*", "").strip())
                    .filter(line -> !line.isEmpty())
                    .forEach(providers.computeIfAbsent(service, any -> new ArrayList<>())::add);
              }
            });
  }

  private void reach(String type) {
    if (origins.containsKey(type) && reached.add(type)) {
      pending.add(type);
    }
  }

  /** Follows a class name that is concatenated, as that of the logger of Vert.x. */
  private void reachAllOf(String recipe) {
    Matcher parts = RECIPE.matcher(recipe);
    if (parts.matches()) {
      origins.keySet().stream()
          .filter(type -> type.startsWith(parts.group(1)) && type.endsWith(parts.group(2)))
          .forEach(this::reach);
    }
  }

  private void add(String type) {
    Library origin = origins.get(type);
    byte[] original = origin.files().get(type + SUFFIX);
    ClassWriter relocated = new ClassWriter(0);
    new ClassReader(original).accept(new ClassRemapper(relocated, new References(type)), 0);
    files.put(Relocation.type(type) + SUFFIX, relocated.toByteArray());
    List<String> found = providers.get(type);
    if (found != null) {
      found.forEach(provider -> reach(provider.replace('.', '/')));
      services.put(
          Relocation.binaryName(type.replace('/', '.')),
          found.stream().map(Relocation::binaryName).toList());
    }
  }

  /** Relocates the references of one class, and follows them. */
  private final class References extends Remapper {
    private final String owner;

    References(String owner) {
      super(Opcodes.ASM9);
      this.owner = owner;
    }

    @Override
    public String map(String type) {
      String relocated = owner.startsWith(Relocation.SPRING) ? type : Relocation.type(type);
      if (relocated.equals(type)) {
        applicationTypes.add(type);
      } else {
        reach(type);
      }
      return relocated;
    }

    @Override
    public Object mapValue(Object value) {
      if (!(value instanceof String text) || Relocation.isApi(owner)) {
        return super.mapValue(value);
      }
      String type = text.replace('.', '/');
      if (!origins.containsKey(type)) {
        reachAllOf(type);
        return Relocation.text(text);
      }
      return text.equals(type) ? map(type) : map(type).replace('/', '.');
    }
  }
}
