package io.balsa.cluster;

import io.balsa.kit.Output;
import io.balsa.kit.Subprocess;
import io.balsa.machine.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Runs the packaged jar. Whatever it started ends with this JVM at the latest. */
public final class BalsaJar {
  /** Starts fast and leaves the two cores to the other members. */
  public static final List<String> JVM_OPTIONS =
      List.of(
          "-Xmx256m",
          "-XX:MetaspaceSize=64m", // Or it collects to find room for classes.
          "-XX:ReservedCodeCacheSize=240m", // Or it collects to find room for compiled code.
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1");

  private static final Set<Process> STARTED = ConcurrentHashMap.newKeySet();

  static {
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> STARTED.forEach(Process::destroyForcibly)));
  }

  private BalsaJar() {}

  /** That of this build. */
  public static Path jar() {
    String jar = System.getProperty("balsa.jar", "target/balsa.jar");
    Path path = Path.of(jar).toAbsolutePath();
    if (!Files.isRegularFile(path)) {
      throw new AssertionError("no " + path + ": run mvn package first");
    }
    return path;
  }

  /** The options with which a server loads a machine from the classes of the tests. */
  public static String[] optionsFor(Class<? extends Machine<?, ?>> machine) {
    String classes = Path.of("target", "test-classes").toAbsolutePath().toString();
    return new String[] {"--machines", machine.getName(), "--machine-class-path", classes};
  }

  /**
   * Starts a process.
   *
   * @param directory its working directory, made if missing
   * @param log takes both outputs, after what is in it
   * @param jvmOptions after the usual ones, so that they win
   */
  public static Process start(
      Path directory, Path log, List<String> jvmOptions, List<String> arguments) {
    return start(Place.HERE, directory, log, jvmOptions, arguments);
  }

  /** As the other, for a process somewhere else. */
  static Process start(
      Place place, Path directory, Path log, List<String> jvmOptions, List<String> arguments) {
    return start(jar(), place, directory, log, jvmOptions, arguments);
  }

  /** As the other, from the jar of any release. */
  static Process start(
      Path jar,
      Place place,
      Path directory,
      Path log,
      List<String> jvmOptions,
      List<String> arguments) {
    try {
      Files.createDirectories(directory);
      List<String> jvm =
          new ArrayList<>(List.of(Processors.jvmOption(), "-Dbalsa.blockedMillis=100"));
      jvm.addAll(jvmOptions);
      List<String> command = new ArrayList<>(place.entrance());
      command.addAll(command(jar, directory, jvm, arguments));
      Process process =
          new ProcessBuilder(command)
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
              .start();
      STARTED.add(process);
      process.onExit().thenAccept(STARTED::remove);
      return process;
    } catch (IOException e) {
      throw new AssertionError("starting " + arguments, e);
    }
  }

  /** Runs a command to its end. */
  public static Output run(Path directory, List<String> arguments) {
    directory.toFile().mkdirs();
    return Subprocess.run(
        new ProcessBuilder(command(directory, List.of(), arguments)).directory(directory.toFile()));
  }

  /** The words of a command that runs the jar. */
  public static List<String> command(
      Path directory, List<String> jvmOptions, List<String> arguments) {
    return command(jar(), directory, jvmOptions, arguments);
  }

  private static List<String> command(
      Path jar, Path directory, List<String> jvmOptions, List<String> arguments) {
    List<String> command = java(directory);
    boolean isServer = arguments.contains("server") || arguments.contains("dev");
    Path cache = jar.resolveSibling(isServer ? "balsa-members.aot" : "balsa-commands.aot");
    // src/test/run writes the caches. Each has the modification time of the jar that it fits.
    if (cache.toFile().lastModified() == jar.toFile().lastModified()) {
      command.add("-XX:AOTCache=" + cache);
      command.add("-Xlog:aot*=off"); // Some tests have options with which Java ignores it.
      // Most servers of the tests end before it pays to compile their methods at once.
      command.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTReplayTraining"));
    }
    String directLimit = System.getProperty("direct.memory");
    if (directLimit != null) {
      command.add("-XX:MaxDirectMemorySize=" + directLimit);
    }
    command.addAll(jvmOptions); // The last value of an option counts.
    command.addAll(List.of("-jar", jar.toString()));
    command.addAll(arguments);
    return command;
  }

  private static List<String> java(Path directory) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JVM_OPTIONS);
    command.add("-Djava.io.tmpdir=" + directory.toAbsolutePath());
    return command;
  }
}
