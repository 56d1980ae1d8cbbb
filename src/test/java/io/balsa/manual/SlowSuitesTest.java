package io.balsa.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Output;
import io.balsa.kit.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** {@code src/test/slow/run}: nobody runs all of its suites often, so they are checked by name. */
class SlowSuitesTest {
  private static final String SCRIPT = "src/test/slow/run";
  private static final Path TESTS = Path.of("src/test/java/io/balsa");

  /** Properties of Maven and pom.xml. */
  private static final Set<String> OF_THE_BUILD =
      Set.of("excludedGroups", "groups", "test", "it.test", "test.heap", "test.jvm", "unit.forks");

  private static List<Path> classes;
  private static List<String> suites;

  @BeforeAll
  static void list() throws IOException {
    try (Stream<Path> files = Files.walk(TESTS)) {
      classes = files.filter(file -> file.toString().endsWith(".java")).toList();
    }
    suites =
        Subprocess.run(SCRIPT)
            .out()
            .lines()
            .filter(line -> line.startsWith("  "))
            .map(line -> line.strip().replaceFirst(" .*", ""))
            .toList();
    assertThat(suites).hasSizeGreaterThan(20);
  }

  @Test
  void namesTestsThatExist() {
    for (String suite : suites) {
      for (String test : tests(suite)) {
        String name = test.replaceFirst("#.*", "").replaceFirst(".*\\.", "");
        Pattern file = Pattern.compile(name.replace("*", ".*") + "\\.java");
        assertThat(classes)
            .as("classes of " + suite)
            .anyMatch(path -> file.matcher(path.getFileName().toString()).matches());
      }
    }
  }

  @Test
  void setsPropertiesThatTestsRead() throws IOException {
    StringBuilder sources = new StringBuilder();
    for (Path file : classes) {
      sources.append(Files.readString(file));
    }
    for (String suite : suites) {
      List<String> read =
          Stream.of(command(suite).split(" "))
              .filter(word -> word.matches("-D[a-z.]+=.*"))
              .map(word -> word.substring(2, word.indexOf('=')))
              .filter(name -> !OF_THE_BUILD.contains(name))
              .toList();
      assertThat(read).as(suite).allMatch(name -> sources.indexOf("(\"" + name + "\"") > 0);
    }
  }

  @Test
  void haveEverySlowUnitTest() throws IOException {
    Set<String> named =
        suites.stream().flatMap(suite -> tests(suite).stream()).collect(Collectors.toSet());
    for (Path file : classes) {
      boolean isSlow = Files.readString(file).contains("\n  @Tag(\"slow\")\n");
      if (isSlow && !file.startsWith(TESTS.resolve("cluster"))) {
        assertThat(named).contains(file.getFileName().toString().replace(".java", ""));
      }
    }
  }

  @Test
  void theRoundOfCiBuildsNothing() throws IOException {
    assertThat(Files.readString(Path.of(".ci/run"))).contains(SCRIPT + " promises ");
    assertThat(command("promises"))
        .contains("mvn -B -ntp failsafe:integration-test failsafe:verify -D");
  }

  @Test
  void replacesDefaultsByOptionsOfTheCaller() {
    assertThat(Subprocess.run(SCRIPT, "--print", "rot", "-Drot.places=5").out().strip())
        .isEqualTo("mvn -B -ntp test -DexcludedGroups= -Dtest=RotTest -Drot.places=5");
    assertThat(Subprocess.run(SCRIPT, "--print", "JetcdTest").out())
        .contains(" verify ", " -Dit.test=JetcdTest ");
    assertThat(Subprocess.run(SCRIPT, "no-such").exitCode()).isEqualTo(2);
  }

  /** The classes that a suite names; none for a goal and for all tests of a group. */
  private static List<String> tests(String suite) {
    return Stream.of(command(suite).split(" "))
        .filter(word -> word.matches("-D(it\\.)?test=.*") && !word.equals("-Dtest=None"))
        .flatMap(word -> Stream.of(word.substring(word.indexOf('=') + 1).split(",")))
        .toList();
  }

  private static String command(String suite) {
    Output printed = Subprocess.run(SCRIPT, "--print", suite);
    printed.ok();
    return printed.out().replace("\\", "").strip();
  }
}
