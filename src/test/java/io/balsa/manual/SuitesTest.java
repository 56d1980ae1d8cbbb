package io.balsa.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectPackage;

import io.balsa.kit.Output;
import io.balsa.kit.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Checks the table {@code src/test/suites}, so that every test is run by {@code mvn verify} or by
 * {@code .ci/part}.
 */
@Tag("extended")
@EnabledOnOs(value = OS.LINUX, disabledReason = "src/test/run needs the Bash of Linux")
class SuitesTest {
  private static final String SCRIPT = "src/test/run";

  private static final Path TABLE = Path.of("src/test/suites");
  private static final List<String> PARTS = List.of("core", "store", "cluster", "programs");

  /** Properties of Maven, JUnit and pom.xml. */
  private static final Set<String> OF_THE_BUILD =
      Set.of(
          "excludedGroups",
          "groups",
          "junit.jupiter.execution.timeout.default",
          "surefire.timeout",
          "test",
          "test.heap",
          "test.jvm",
          "unit.forks");

  private static final List<Suite> suites = new ArrayList<>();
  private static final List<Method> methods = new ArrayList<>();

  /** A test method as JUnit finds it. */
  private record Method(String className, String name, TestDescriptor descriptor) {
    /**
     * Matches a pattern as Surefire matches {@code -Dtest}. A class includes its nested classes.
     */
    boolean isNamedBy(String pattern) {
      String regex = pattern.replace(".", "\\.").replace("*", "\\w*");
      return toString().matches("(.*\\.)?" + regex + (pattern.contains("#") ? "" : "#.*"));
    }

    boolean hasTags(String expression) {
      return expression.isEmpty() || TagFilter.includeTags(expression).apply(descriptor).included();
    }

    boolean isRunByVerify() {
      return className.endsWith("Test")
          && !className.startsWith("io.balsa.bench.")
          && !hasTags("slow | extended");
    }

    @Override
    public String toString() {
      return className + "#" + name;
    }
  }

  /** An entry of the table, with the properties of the command that the script prints for it. */
  private record Suite(String kind, String name, Map<String, String> properties) {
    List<String> patterns() {
      return properties.containsKey("test")
          ? List.of(properties.get("test").split(","))
          : List.of();
    }

    boolean runs(Method method, String pattern) {
      return method.isNamedBy(pattern) && method.hasTags(properties.getOrDefault("groups", ""));
    }

    boolean runs(Method method) {
      return patterns().stream().anyMatch(pattern -> runs(method, pattern));
    }
  }

  @BeforeAll
  static void findSuitesAndTests() throws IOException {
    for (String line : Files.readAllLines(TABLE)) {
      if (line.matches("[a-z].*")) {
        String[] words = line.split("[ :]", 3);
        suites.add(new Suite(words[0], words[1], properties("--print", words[1])));
      }
    }
    PostDiscoveryFilter collect =
        descriptor -> {
          if (descriptor.getSource().orElse(null) instanceof MethodSource source) {
            String topLevel = source.getClassName().replaceFirst("\\$.*", "");
            methods.add(new Method(topLevel, source.getMethodName(), descriptor));
          }
          return FilterResult.included("all");
        };
    LauncherFactory.create()
        .discover(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectPackage("io.balsa"))
                .filters(EngineFilter.includeEngines("junit-jupiter"), collect)
                .build());
    assertThat(methods).hasSizeGreaterThan(3_000);
  }

  @Test
  void everyTestIsRunByVerifyOrByASuite() {
    assertThat(methods)
        .filteredOn(method -> !method.isRunByVerify())
        .filteredOn(method -> !isRunBy("suite", method))
        .filteredOn(method -> method.className().endsWith("Test") || !isRunBy("benchmark", method))
        .filteredOn(method -> !isRunBy("soak", method))
        .as("tests that nothing runs: add their classes to src/test/suites")
        .isEmpty();
  }

  @Test
  void everySuiteBelongsToOnePart() throws IOException {
    for (Suite suite : suites) {
      List<String> parts = words(suite, "part");
      if (suite.kind().equals("suite")) {
        assertThat(parts).as("the part of " + suite.name()).singleElement().isIn(PARTS);
      } else {
        assertThat(parts).as("only a suite runs in a part: " + suite.name()).isEmpty();
      }
    }
    assertThat(suites).extracting(Suite::name).doesNotContainAnyElementsOf(PARTS);
  }

  @Test
  void everyNeededProgramCanBeInstalled() throws IOException {
    String installer = Files.readString(Path.of(".ci/install"));
    for (Suite suite : suites) {
      for (String program : words(suite, "needs")) {
        assertThat(installer).containsPattern("\n    (\\S+ \\| )*" + program + "( \\| \\S+)*\\)");
      }
    }
  }

  @Test
  void everyExcusedSkipNamesATestOfItsSuiteAndHasAReason() throws IOException {
    String[] entries = Files.readString(Path.of("src/test/excused")).split("\n\n", -1);
    for (String entry : List.of(entries).subList(1, entries.length)) {
      assertThat(entry).matches("\\S+ \\w+#\\S+: .+(\n  \\S.*)+\n?");
      String[] words = entry.split("[ :]", 3);
      assertThat(suites)
          .as(entry)
          .anyMatch(
              suite ->
                  suite.name().equals(words[0])
                      && methods.stream()
                          .anyMatch(method -> method.isNamedBy(words[1]) && suite.runs(method)));
    }
  }

  /** With unseeded randomness, a change could fail {@code .ci/run} by bad luck. */
  @Test
  void onlyAddressesAreDrawnWithoutASeed() throws IOException {
    Pattern unseeded =
        Pattern.compile(
            "new (Splittable)?Random\\((System\\.\\w+\\()?\\)"
                + "|ThreadLocalRandom\\.current\\(|Math\\.random\\(|Collections\\.shuffle\\(\\w+\\)");
    List<String> found = new ArrayList<>();
    for (Path file : sources("src/test/java")) {
      if (unseeded.matcher(Files.readString(file)).find()) {
        found.add(file.getFileName().toString());
      }
    }

    assertThat(found).as("take random choices from Seed").containsExactly("Ports.java");
  }

  @Test
  void everyNameInASuiteSelectsATest() {
    for (Suite suite : suites) {
      assertThat(suite.kind()).as(suite.name()).isIn("suite", "selection", "soak", "benchmark");
      assertThat(suite.patterns())
          .as(suite.name())
          .allMatch(pattern -> methods.stream().anyMatch(method -> suite.runs(method, pattern)));
    }
  }

  @Test
  void everyClassWithATimeLimitIsRunUnderItsStrictBounds() throws IOException {
    Suite strict =
        suites.stream().filter(suite -> suite.name().equals("time-limits")).findAny().orElseThrow();
    List<String> limited = new ArrayList<>();
    for (Path file : sources("src/test/java")) {
      if (file.toString().endsWith("Test.java")
          && Files.readAllLines(file).contains("import io.balsa.kit.TimeLimits;")) {
        String path = Path.of("src/test/java").relativize(file).toString();
        limited.add(path.replace(".java", "").replace('/', '.'));
      }
    }

    assertThat(strict.properties()).containsEntry("timed", "true").doesNotContainKey("long.form");
    assertThat(methods.stream().filter(strict::runs).map(Method::className).distinct())
        .containsExactlyInAnyOrderElementsOf(limited);
  }

  @Test
  void everyOptionIsReadByATest() throws IOException {
    StringBuilder sources = new StringBuilder();
    for (Path file : sources("src/test")) {
      sources.append(Files.readString(file));
    }
    for (Suite suite : suites) {
      assertThat(properties("--print", "--long", suite.name()).keySet())
          .as(suite.name())
          .allMatch(name -> OF_THE_BUILD.contains(name) || sources.indexOf("(\"" + name + '"') > 0);
    }
  }

  @Test
  void theLongFormOverridesTheShortOneAndTheCallerBoth() {
    assertThat(properties("--print", "storage")).containsEntry("rot.places", "1000");
    assertThat(properties("--print", "--long", "storage")).containsEntry("rot.places", "10000");
    assertThat(properties("--print", "--long", "storage", "-Drot.places=5"))
        .containsEntry("rot.places", "5");
  }

  @Test
  void anUnknownNameIsRefused() {
    Output output = Subprocess.run(SCRIPT, "no-such");

    assertThat(output.exitCode()).isEqualTo(2);
    assertThat(output.out()).contains("no test class or suite no-such");
  }

  /** Returns the words of the suite's lines that begin with the field's name. */
  private static List<String> words(Suite suite, String field) throws IOException {
    return Files.readAllLines(TABLE).stream()
        .dropWhile(line -> !line.startsWith(suite.kind() + " " + suite.name() + ":"))
        .skip(1)
        .takeWhile(line -> line.startsWith(" "))
        .filter(line -> line.startsWith("  " + field + " "))
        .flatMap(line -> Stream.of(line.strip().split(" +")).skip(1))
        .toList();
  }

  private static List<Path> sources(String folder) throws IOException {
    try (Stream<Path> files = Files.walk(Path.of(folder))) {
      return files.filter(file -> file.toString().endsWith(".java")).toList();
    }
  }

  private static boolean isRunBy(String kind, Method method) {
    return suites.stream().anyMatch(suite -> suite.kind().equals(kind) && suite.runs(method));
  }

  private static Map<String, String> properties(String... arguments) {
    ProcessBuilder script = new ProcessBuilder(SCRIPT);
    script.command().addAll(List.of(arguments));
    Output printed = Subprocess.run(script);
    printed.ok();
    Map<String, String> properties = new TreeMap<>();
    for (String word : printed.out().strip().replace("'", "").split(" ", -1)) {
      if (word.startsWith("-D")) {
        String[] property = word.substring(2).split("=", 2);
        assertThat(properties.put(property[0], property[1])).as("twice: " + word).isNull();
      }
    }
    return properties;
  }
}
