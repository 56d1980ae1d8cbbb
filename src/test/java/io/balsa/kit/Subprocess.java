package io.balsa.kit;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** One run of a program that ends soon: what it prints is read while it runs. Any thread. */
public final class Subprocess {
  /** What takes longer does not come. */
  public static final Duration LIMIT = Duration.ofSeconds(100);

  private final List<String> words;
  private final Process process;
  private final StringBuilder out = new StringBuilder();
  private final StringBuilder err = new StringBuilder();
  private final CompletableFuture<Void> printed;
  private int expectedUpTo;

  /** Starts it. */
  public Subprocess(ProcessBuilder builder) {
    words = builder.command();
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new AssertionError("starting " + words, e);
    }
    printed =
        CompletableFuture.allOf(
            reading(process.getInputStream(), out), reading(process.getErrorStream(), err));
  }

  /** Runs a program to its end, with standard error merged into standard output. */
  public static Output run(String... command) {
    return run(new ProcessBuilder(command).redirectErrorStream(true));
  }

  /** Runs a program to its end, without input; it must print UTF-8. */
  public static Output run(ProcessBuilder builder) {
    Subprocess process = new Subprocess(builder);
    process.tellNoMore();
    return process
        .output()
        .join()
        .map(
            bytes ->
                new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8));
  }

  /** A JVM with the class path of the tests: its options, main class and arguments. */
  public static ProcessBuilder java(String... arguments) {
    ProcessBuilder builder =
        new ProcessBuilder(
            System.getProperty("java.home") + "/bin/java",
            "-cp",
            System.getProperty("java.class.path"));
    builder.command().addAll(List.of(arguments));
    return builder;
  }

  /** The real etcdctl, with the API of version 3. */
  public static ProcessBuilder etcdctl(String endpoints, String... arguments) {
    ProcessBuilder builder = new ProcessBuilder("etcdctl");
    if (Stream.of(arguments).noneMatch(word -> word.startsWith("--endpoints="))) {
      builder.command().add("--endpoints=" + endpoints);
    }
    builder.command().addAll(List.of(arguments));
    builder.environment().put("ETCDCTL_API", "3");
    return builder;
  }

  /** Whether the program is on the path. */
  public static boolean isInstalled(String program) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
  }

  /** Skips the test, and prints why, unless all these programs are on the path. */
  public static void assumeInstalled(String... programs) {
    for (String program : programs) {
      if (!isInstalled(program)) {
        System.out.println("skipped: not installed: " + program);
        abort("not installed: " + program);
      }
    }
  }

  private CompletableFuture<Void> reading(InputStream stream, StringBuilder text) {
    return CompletableFuture.runAsync(
        () -> read(stream, text), task -> new Thread(task, "subprocess-output").start());
  }

  private void read(InputStream stream, StringBuilder text) {
    byte[] bytes = new byte[8192];
    try (stream) {
      for (int count = stream.read(bytes); count >= 0; count = stream.read(bytes)) {
        synchronized (this) {
          text.append(new String(bytes, 0, count, StandardCharsets.ISO_8859_1));
          notifyAll();
        }
      }
    } catch (IOException e) {
      throw new AssertionError("reading what " + words + " prints", e);
    }
  }

  /** Gives it a text to read; it may not want it. */
  public void tell(String text) {
    try {
      process.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
      process.getOutputStream().flush();
    } catch (IOException ended) {
      // It reads no more.
    }
  }

  /** There is no more to read for it. */
  public void tellNoMore() {
    try {
      process.getOutputStream().close();
    } catch (IOException ended) {
      // It reads no more.
    }
  }

  /**
   * Waits until it has printed a text, after that which was expected before.
   *
   * @throws AssertionError if it does not come
   */
  public synchronized void expect(String text) {
    String bytes = new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    long deadline = System.nanoTime() + LIMIT.toNanos();
    while (true) {
      int found = out.indexOf(bytes, expectedUpTo);
      if (found >= 0) {
        expectedUpTo = found + bytes.length();
        return;
      }
      long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
      if (left <= 0) {
        throw new AssertionError(
            "%s did not print \"%s\", but%n%s%s".formatted(words, text, out, err));
      }
      try {
        wait(left);
      } catch (InterruptedException e) {
        throw new AssertionError("interrupted", e);
      }
    }
  }

  public synchronized long printedLines() {
    return out.chars().filter(printed -> printed == '\n').count();
  }

  /** Asks it to end. Not by its {@link Process}: that would close what is still to be read. */
  public void end() {
    process.toHandle().destroy();
  }

  /**
   * Its exit code and all that it printed, one char for each byte. It is killed after the limit.
   */
  public CompletableFuture<Output> output() {
    return output(LIMIT);
  }

  /** Works like {@link #output()}, with another limit. */
  public CompletableFuture<Output> output(Duration limit) {
    return process
        .onExit()
        .thenCombine(printed, (ended, none) -> ended.exitValue())
        .orTimeout(limit.toSeconds(), TimeUnit.SECONDS)
        .whenComplete((exitCode, late) -> kill(late))
        .thenApply(exitCode -> new Output(exitCode, out.toString(), err.toString()));
  }

  /** Not after it has ended: that would close what is still to be read. */
  private void kill(Throwable late) {
    if (late != null) {
      process.destroyForcibly();
    }
  }
}
