package io.balsa.cluster.artifacts;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A Maven project in a test's directory, and the programs that run in it. */
public record MavenProject(Path directory, MavenRepository repository) {
  /** Options for a JVM that runs for seconds. */
  public static final List<String> QUICK_JVM =
      List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  // The first build of a framework downloads it.
  private static final Duration BUILD_LIMIT = Duration.ofMinutes(15);
  private static final Duration RUN_LIMIT = Duration.ofMinutes(3);

  /** Runs Maven, which must succeed; returns its output. */
  public String maven(String... arguments) throws IOException {
    try (Program maven = startMaven("mvn -B -ntp", arguments)) {
      return maven.output(0, BUILD_LIMIT);
    }
  }

  /** Starts a Maven command of the manual, with further arguments. */
  public Program startMaven(String command, String... arguments) throws IOException {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.add("-Dmaven.repo.local=" + repository.directory());
    words.addAll(List.of(arguments));
    return start(directory, words);
  }

  /** Runs Maven with these arguments, and returns the runtime class path that it has resolved. */
  public String classPath(String... arguments) throws IOException {
    List<String> words = new ArrayList<>(List.of(arguments));
    words.addAll(
        List.of(
            "org.codehaus.mojo:exec-maven-plugin:3.8.1:exec",
            "-Dexec.executable=echo",
            "-Dexec.args=%classpath",
            "-Dexec.outputFile=class-path.txt"));
    maven(words.toArray(String[]::new));
    return Files.readString(directory.resolve("class-path.txt")).strip();
  }

  /** The file names in a class path. */
  public static List<String> names(String classPath) {
    return Stream.of(classPath.split(File.pathSeparator))
        .map(path -> Path.of(path).getFileName().toString())
        .toList();
  }

  /** Starts a program, whose output goes to a new log file in its working directory. */
  public static Program start(Path directory, List<String> command) throws IOException {
    Path log = Files.createTempFile(directory, Path.of(command.get(0)).getFileName() + "-", ".log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().put("MAVEN_OPTS", String.join(" ", QUICK_JVM));
    return new Program(builder.start(), log);
  }

  /** A started program; closing kills it. */
  public record Program(Process process, Path log) implements AutoCloseable {
    /** Waits until it has ended with this exit code; returns its output. */
    public String output(int exitCode) {
      return output(exitCode, RUN_LIMIT);
    }

    public String output(int exitCode, Duration limit) {
      until("the program ends that writes " + log, limit, () -> !process.isAlive());
      assertThat(process.exitValue()).as("exit code after%n%s", printed()).isEqualTo(exitCode);
      return printed();
    }

    /** Waits until its output so far is as expected. */
    public void awaitOutput(Predicate<String> expected) {
      until(
          "the expected output in " + log,
          RUN_LIMIT,
          () -> !process.isAlive() || expected.test(printed()));
      assertThat(printed()).matches(expected, "the expected output");
    }

    public String printed() {
      try {
        // Without -B, Maven resets the terminal's colours even if there is no terminal.
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8).replace("\033[0m", "");
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void close() {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().onExit().join();
    }
  }
}
