package io.balsa.cli;

import io.balsa.data.Directories;
import io.balsa.threads.OwnThreads;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs the JVMs that record and create {@link AotCache}s, in a temporary folder. */
final class AotRecorder implements AutoCloseable {
  private static final Path BIN = Path.of(System.getProperty("java.home"), "bin");
  private static final String SETTINGS = "(BALSA|ETCD)_.*|.*JAVA.*_OPTIONS|NOTIFY_SOCKET";
  private static final Duration RUN_MAX = Duration.ofMinutes(20); // Also for an emulated processor.

  private final Path jar;
  private final Path folder = Files.createTempDirectory("balsa-archive").toAbsolutePath();
  private final List<Process> processes = new ArrayList<>();

  /** A running JVM, whose output goes to a file. */
  record Jvm(String task, Process process, Path output, long deadlineNanos) {
    /** Waits for the JVM's end, and fails unless it succeeds in time. */
    void await() throws IOException, CommandException, InterruptedException {
      if (!process.waitFor(Duration.ofNanos(deadlineNanos - System.nanoTime()))
          || process.exitValue() != 0) {
        throw failure();
      }
    }

    /** Waits for this time, and fails if the JVM has ended or has used up its time. */
    void checkRunningAfter(Duration wait)
        throws IOException, CommandException, InterruptedException {
      if (process.waitFor(wait) || System.nanoTime() - deadlineNanos > 0) {
        throw failure();
      }
    }

    private CommandException failure() throws IOException {
      String end =
          process.isAlive()
              ? "has not ended within " + RUN_MAX.toMinutes() + " minutes"
              : "has exited with " + process.exitValue();
      List<String> lines =
          new String(Files.readAllBytes(output), StandardCharsets.UTF_8).lines().toList();
      List<String> last = lines.subList(Math.max(0, lines.size() - 5), lines.size());
      return new CommandException(
          "the JVM that " + task + " " + end + ": " + String.join(" | ", last));
    }
  }

  AotRecorder(Path jar) throws IOException {
    this.jar = jar;
    Runtime.getRuntime().addShutdownHook(OwnThreads.create("balsa-stop", this::close));
  }

  /** Starts a JVM that records {@code io.balsa.Rehearsal} with these settings and commands. */
  Jvm record(AotCache cache, Map<String, String> settings, List<String> commands)
      throws IOException {
    ProcessBuilder java = java(cache, "-XX:AOTMode=record");
    java.command().addAll(cache.recordingOptions());
    java.command().add("io.balsa.Rehearsal");
    java.command().addAll(commands);
    java.environment().put("PATH", BIN + File.pathSeparator + System.getenv("PATH"));
    java.environment().putAll(settings);
    return start("records " + cache.beside(jar).getFileName(), java);
  }

  /** Creates the cache from its recording, in this file. */
  void create(AotCache cache, Path file)
      throws IOException, CommandException, InterruptedException {
    ProcessBuilder java = java(cache, "-XX:AOTMode=create", "-XX:AOTCache=" + file);
    start("creates " + cache.beside(jar).getFileName(), java).await();
    AotCache.stamp(file, jar);
  }

  /** A JVM without the settings of the operator's member, whose ports and files may be in use. */
  private ProcessBuilder java(AotCache cache, String... options) {
    ProcessBuilder java =
        new ProcessBuilder(
            BIN.resolve("java").toString(),
            "-XX:+IgnoreUnrecognizedVMOptions", // A later Java may lack a diagnostic option.
            "-Xmx512m",
            "-XX:+UseG1GC",
            // These adapters are machine code, and would crash a JVM on an older processor.
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-AOTAdapterCaching",
            "-XX:AOTConfiguration=" + cache + ".recording",
            "-Xlog:aot*=error",
            "-Dsun.misc.unsafe.memory.access=allow",
            "-Djava.io.tmpdir=" + folder,
            "-cp",
            jar.toString());
    java.command().addAll(List.of(options));
    java.environment().keySet().removeIf(name -> name.matches(SETTINGS));
    return java.directory(folder.toFile());
  }

  /** Fails after {@link #close}, because the folder is gone. */
  private synchronized Jvm start(String task, ProcessBuilder java) throws IOException {
    Path output = folder.resolve(task + ".log");
    Process process = java.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    processes.add(process);
    return new Jvm(task, process, output, System.nanoTime() + RUN_MAX.toNanos());
  }

  /** Ends the JVMs and deletes the folder. A signal does that too. */
  @Override
  public synchronized void close() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
    try {
      Directories.delete(folder);
    } catch (IOException e) {
      // Only temporary files remain.
    }
  }
}
