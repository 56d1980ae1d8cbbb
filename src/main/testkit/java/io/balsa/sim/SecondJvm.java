package io.balsa.sim;

import io.balsa.raft.message.Entry;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.lang.management.ManagementFactory;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TimeZone;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Has another process {@link Replay} the commands of some runs. All simulated members share a JVM,
 * so they agree on what real members do not: the order of {@code Set.of}, the identity hash codes
 * of constants, the locale and the time zone.
 */
final class SecondJvm implements AutoCloseable {
  private static final int STARTS_MAX = 160; // (7/8)^160 is below one in a billion.
  private static final Duration GRACE = Duration.ofMinutes(1);
  private static final Charset NATIVE = Charset.forName(System.getProperty("native.encoding"));

  private final Application application;
  private final long startNanos = System.nanoTime();
  private final Path folder = Files.createTempDirectory("balsa-simulation");
  private final Path printed = folder.resolve("printed");
  private final ObjectOutputStream input =
      new ObjectOutputStream(
          new BufferedOutputStream(Files.newOutputStream(folder.resolve(Replay.INPUT))));

  SecondJvm(Application application) throws IOException {
    this.application = application;
    String upgrade = application.upgrade() == null ? null : application.upgrade().getName();
    input.writeObject(
        new Replay.Header(application.machine().getName(), upgrade, application.timeout()));
  }

  /** Takes a simulation that has ended. */
  void add(long seed, Simulation world) throws IOException {
    List<Replay.Step> steps = new ArrayList<>();
    for (Entry entry : world.oracle.entries()) {
      Execution execution = world.machine.oracle.executionAt(entry.index());
      steps.add(new Replay.Step(entry.term(), entry.type(), entry.data().toArray(), execution));
    }
    input.writeObject(new Replay.Log(seed, world.options.members(), steps));
    input.reset(); // Else the stream keeps every log in memory.
  }

  /** The first difference. */
  Optional<Replay.Finding> replay() throws IOException, InterruptedException {
    input.writeObject(null);
    input.close();
    Duration limit = GRACE.plusNanos(System.nanoTime() - startNanos);
    Path options = Files.write(folder.resolve("options"), quoted(options()), NATIVE);
    int exitCode = OtherOrder.NOT_REVERSED;
    for (int start = 1; exitCode == OtherOrder.NOT_REVERSED && start <= STARTS_MAX; start++) {
      String order = start < STARTS_MAX ? Integer.toString(OtherOrder.ofThisJvm()) : "any";
      exitCode = run(options, order, limit);
    }
    if (exitCode != 0) {
      throw new IOException(
          "the second JVM ended with exit code %s:\n%s"
              .formatted(exitCode, new String(Files.readAllBytes(printed), NATIVE)));
    }
    try (var output = new ObjectInputStream(Files.newInputStream(folder.resolve(Replay.OUTPUT)))) {
      return Optional.ofNullable((Replay.Finding) output.readObject());
    } catch (ClassNotFoundException e) {
      throw new IOException(e);
    }
  }

  private int run(Path options, String order, Duration limit)
      throws IOException, InterruptedException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process process =
        new ProcessBuilder(java, "@" + options, OtherOrder.class.getName(), order, "" + folder)
            .redirectErrorStream(true)
            .redirectOutput(printed.toFile())
            .start();
    try {
      if (!process.waitFor(limit.toSeconds(), TimeUnit.SECONDS)) {
        throw new IOException("the second JVM has not ended after " + limit.toSeconds() + " s");
      }
      return process.exitValue();
    } finally {
      process.destroyForcibly();
    }
  }

  private List<String> options() throws IOException {
    // Turkish has other capitals, and a decimal comma. The extension gives it other digits too.
    boolean isTurkish = Locale.getDefault().getLanguage().equals("tr");
    List<String> options =
        new ArrayList<>(
            List.of(
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                application.machine().desiredAssertionStatus() ? "-ea" : "-da",
                "-Duser.language=" + (isTurkish ? "en" : "tr"),
                "-Duser.country=" + (isTurkish ? "US" : "TR"),
                "-Duser.extensions=u-nu-" + (isTurkish ? "latn" : "arab"),
                "-Duser.timezone="
                    + (TimeZone.getDefault().getRawOffset() < 0 ? "GMT+14" : "GMT-12"),
                "-cp",
                classPath()));
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> option.matches("--enable-preview|--add-(opens|exports)=.*"))
        .forEach(options::add);
    return options;
  }

  /** Build tools pass classes in the class path, the module path, or a class loader. */
  private String classPath() throws IOException {
    Set<String> paths = new LinkedHashSet<>();
    // First, so that a JVM of the wrong order opens no other jar.
    add(paths, Application.class.getProtectionDomain().getCodeSource().getLocation());
    for (String property : List.of("java.class.path", "jdk.module.path")) {
      paths.addAll(List.of(System.getProperty(property, "").split(File.pathSeparator)));
    }
    Class<?> machine = application.machine();
    for (ClassLoader loader = machine.getClassLoader();
        loader != null;
        loader = loader.getParent()) {
      for (URL url : loader instanceof URLClassLoader urls ? urls.getURLs() : new URL[0]) {
        add(paths, url);
      }
    }
    add(paths, machine.getProtectionDomain().getCodeSource().getLocation());
    paths.remove("");
    return String.join(File.pathSeparator, paths);
  }

  private static void add(Set<String> paths, URL url) throws IOException {
    try {
      if (url != null && url.getProtocol().equals("file")) {
        paths.add(Path.of(url.toURI()).toString());
      }
    } catch (URISyntaxException e) {
      throw new IOException(e);
    }
  }

  /** For an argument file: a class path may be longer than a command line. */
  private static List<String> quoted(List<String> options) {
    return options.stream()
        .map(option -> '"' + option.replace("\\", "\\\\").replace("\"", "\\\"") + '"')
        .toList();
  }

  @Override
  public void close() throws IOException {
    input.close();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    Files.delete(folder);
  }
}
