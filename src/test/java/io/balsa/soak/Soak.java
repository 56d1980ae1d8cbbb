package io.balsa.soak;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.balsa.kit.Await;
import io.balsa.kit.Seed;
import io.balsa.kit.Subprocess;
import io.balsa.kit.TempMember;
import io.balsa.kit.TempVertx;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Looks for rare failures by repeating each test class until it reaches {@code -Dsoak.runs} or
 * {@code -Dsoak.seconds}. {@code -Dsoak.tests=CLASS[#METHOD]} selects tests, including slow tests,
 * by two regular expressions.
 */
@Tag("slow")
@Tag("packaged")
@Tag("network")
class Soak {
  private static final int JVMS = 3;
  private static final int RUNS = Integer.getInteger("soak.runs", 1_000);
  private static final int SECONDS = Integer.getInteger("soak.seconds", 120);
  private static final String NAMED = System.getProperty("soak.tests");
  private static final Duration LAST_RUN_MAX = Duration.ofMinutes(30);
  private static final Path LOGS = Path.of("target", "soak");

  private final BlockingQueue<Integer> freeForks =
      new ArrayBlockingQueue<>(JVMS, false, IntStream.rangeClosed(1, JVMS).boxed().toList());

  /**
   * Repeats the tests that use a seed. {@code Servers} does not count, because it takes only its
   * number of processors from the seed.
   */
  @TestFactory
  Stream<DynamicTest> seeded() throws IOException {
    return repeat(
        classes(type -> uses(type, Seed.class) && !type.getSimpleName().equals("Servers")),
        "!upgrade",
        true);
  }

  @TestFactory
  Stream<DynamicTest> realTime() throws IOException {
    return repeat(
        classes(
            type -> uses(type, Await.class, Subprocess.class, TempMember.class, TempVertx.class)),
        NAMED == null ? "!slow & !packaged" : "!upgrade",
        false);
  }

  private static boolean uses(JavaClass type, Class<?>... fixtures) {
    return type.getDirectDependenciesFromSelf().stream()
        .anyMatch(use -> Stream.of(fixtures).anyMatch(use.getTargetClass()::isEquivalentTo));
  }

  /** Returns the test classes that match, or that depend on a matching class in the test code. */
  private static List<String> classes(Predicate<JavaClass> match) {
    return new ClassFileImporter()
        .importUrl(Soak.class.getProtectionDomain().getCodeSource().getLocation()).stream()
            .filter(type -> type.isTopLevelClass() && type.getName().endsWith("Test"))
            .filter(type -> !type.getModifiers().contains(JavaModifier.ABSTRACT))
            .filter(type -> NAMED == null || type.getName().matches("(.*\\.)?(" + named(0) + ")"))
            .filter(
                type ->
                    match.test(type)
                        || type.getTransitiveDependenciesFromSelf().stream()
                            .map(use -> use.getTargetClass())
                            .distinct()
                            .anyMatch(match))
            .map(JavaClass::getName)
            .sorted()
            .toList();
  }

  private static String named(int part) {
    return (NAMED + "#.*").split("#", -1)[part];
  }

  private Stream<DynamicTest> repeat(List<String> classes, String tags, boolean onlySeeded)
      throws IOException {
    assertThat(classes).as("classes to repeat").isNotEmpty();
    Files.createDirectories(LOGS);
    ExecutorService threads = Executors.newFixedThreadPool(JVMS);
    List<DynamicTest> tests = new ArrayList<>();
    for (String test : classes) {
      List<String> arguments =
          Stream.of(Repetitions.class.getName(), test, named(1), tags, RUNS, SECONDS, onlySeeded)
              .map(String::valueOf)
              .toList();
      Future<String> result = threads.submit(() -> runInJvm(test, arguments));
      tests.add(DynamicTest.dynamicTest(test, () -> assertThat(result.get()).endsWith(": passed")));
    }
    threads.shutdown();
    return tests.stream();
  }

  /** Repeats one test class in a new JVM, and prints and returns the result. */
  private String runInJvm(String test, List<String> arguments)
      throws IOException, InterruptedException {
    Path log = LOGS.resolve(test + ".log");
    int fork = freeForks.take();
    ProcessBuilder java = likeThisJvm(fork);
    java.command().addAll(arguments);
    Process process = java.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      process.waitFor(LAST_RUN_MAX.toSeconds() + SECONDS, TimeUnit.SECONDS);
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().onExit().join();
      freeForks.add(fork);
    }
    String result;
    try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
      result =
          lines
              .filter(line -> line.startsWith(Repetitions.RESULT))
              .map(line -> line.substring(Repetitions.RESULT.length()))
              .findFirst()
              .orElse("hung or crashed");
    }
    System.out.println(test + ": " + result);
    if (process.exitValue() == 0) {
      Files.delete(log);
    }
    return test + ": " + result;
  }

  /**
   * Prepares a JVM with the options and properties that Maven has passed, and with the given fork's
   * files.
   */
  private static ProcessBuilder likeThisJvm(int fork) {
    ProcessBuilder java = Subprocess.java();
    java.command().addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    System.getProperties().stringPropertyNames().stream()
        .filter(
            name -> !name.matches("(file|java|jdk|line|native|os|path|std...|sun|surefire)\\..*"))
        .forEach(name -> java.command().add("-D" + name + "=" + System.getProperty(name)));
    Path temporary = Path.of(System.getProperty("java.io.tmpdir")).resolveSibling("" + fork);
    java.command().addAll(List.of("-Dtest.fork=" + fork, "-Djava.io.tmpdir=" + temporary));
    return java;
  }
}
