package io.balsa.cluster.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.balsa.cluster.artifacts.MavenProject;
import io.balsa.cluster.artifacts.Release;
import io.balsa.kit.Ports;
import io.balsa.kit.Subprocess;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Runs the last release's examples and sample applications on the jars of this build. Only Balsa's
 * version is changed in their POMs. A sample application that this checkout has changed at most in
 * its POM is left to {@link ApplicationsTest}, unless it is one of {@link #ALWAYS_RUN}.
 */
@Tag("slow")
@Tag("packaged")
@Tag("upgrade")
class ReleasedProgramsTest extends SampleApplications {
  private static final String VERSION = System.getProperty("balsa.version");

  /** These show that a released POM still works, with its Java release and library versions. */
  private static final Set<String> ALWAYS_RUN = Set.of("plain", "spring-boot-3");

  private static Path checkout() throws IOException {
    Path checkout = servers.directory().resolve("released");
    if (!Files.exists(checkout)) {
      Release.newest().extract(checkout);
      try (Stream<Path> files = Files.walk(checkout.resolve("src/test"))) {
        for (Path pom : files.filter(file -> file.endsWith("pom.xml")).toList()) {
          String dependency = "(<groupId>io.balsa</groupId>\\s*<artifactId>.*\\s*<version>)[^<]*";
          Files.writeString(pom, Files.readString(pom).replaceAll(dependency, "$1" + VERSION));
        }
      }
    }
    return checkout;
  }

  @Override
  Path sources() throws IOException {
    return checkout().resolve("src/test/applications");
  }

  @Override
  void skipIfTestedElsewhere(String application) throws IOException {
    assumeFalse(
        !ALWAYS_RUN.contains(application) && isUnchanged(application) && isUnchanged("Checks.java"),
        "the application is unchanged since the release, and the suite applications runs it");
  }

  private boolean isUnchanged(String name) throws IOException {
    String released = sources().resolve(name).toString();
    String current = "src/test/applications/" + name;
    return Subprocess.run("diff", "-r", "-x", "pom.xml", released, current).exitCode() == 0;
  }

  @Test
  void theVertxWalkThroughPassesItsOwnTests() throws IOException {
    MavenProject project = new MavenProject(sources().resolve("vertx-5"), repository);
    String ports =
        "-DargLine=-Dclient.port=%d -Dpeer.port=%d".formatted(Ports.free(), Ports.free());

    assertThat(project.maven(ports, "test"))
        .containsPattern("Tests run: [1-9]\\d+, Failures: 0, Errors: 0, Skipped: 0");
    assertThat(MavenProject.names(project.classPath())).contains("balsa-" + VERSION + ".jar");
  }

  /**
   * The examples' tests use this checkout's fixtures, which may depend on the member's internals.
   */
  @Test
  void theExamplesPassTheirOwnTests() throws IOException {
    Path classes = Files.createDirectories(servers.directory().resolve("examples"));
    String jar = Path.of("target", "balsa-" + VERSION + ".jar").toAbsolutePath().toString();
    String classPath =
        String.join(
            File.pathSeparator, classes.toString(), jar, System.getProperty("java.class.path"));
    List<String> javac =
        new ArrayList<>(List.of(tool("javac"), "-proc:none", "-encoding", "UTF-8"));
    javac.addAll(List.of("-cp", classPath, "-d", classes.toString()));
    List<String> java = new ArrayList<>(List.of(tool("java"), "-cp", classPath));
    java.addAll(MavenProject.QUICK_JVM);
    java.add("-Dtest.fork=" + System.getProperty("test.fork"));
    java.add(Runner.class.getName());
    try (Stream<Path> files = Files.list(checkout().resolve("src/test/java/io/balsa/examples"))) {
      for (Path source : files.sorted().toList()) {
        javac.add(source.toString());
        String name = source.getFileName().toString().replace(".java", "");
        if (name.endsWith("Test")) {
          java.add("io.balsa.examples." + name);
        }
      }
    }
    Subprocess.run(javac.toArray(String[]::new)).ok();
    // One test runs the manual's program on the classes of its checkout.
    Path built = Files.createDirectories(checkout().resolve("target")).resolve("classes");
    Files.createSymbolicLink(built, Path.of("target/classes").toAbsolutePath());

    try (MavenProject.Program tests = MavenProject.start(checkout(), java)) {
      assertThat(tests.output(0, Duration.ofMinutes(10)))
          .containsPattern("\\[ +[1-9]\\d+ tests successful");
    }
  }

  private static String tool(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }

  /** Runs the test classes that it is given, and fails if one of them does. */
  static final class Runner {
    private Runner() {}

    public static void main(String[] classes) {
      SummaryGeneratingListener listener = new SummaryGeneratingListener();
      LauncherFactory.create()
          .execute(
              LauncherDiscoveryRequestBuilder.request()
                  .selectors(Stream.of(classes).map(DiscoverySelectors::selectClass).toList())
                  .build(),
              listener);
      PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
      listener.getSummary().printFailuresTo(out);
      listener.getSummary().printTo(out);
      System.exit(listener.getSummary().getTotalFailureCount() == 0 ? 0 : 1);
    }
  }
}
