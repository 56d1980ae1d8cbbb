package io.balsa.cluster.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.GuestPrograms;
import io.balsa.cluster.Servers;
import io.balsa.cluster.artifacts.MavenProject;
import io.balsa.cluster.artifacts.MavenRepository;
import io.balsa.kit.Ports;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.balsa.manual.Page;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the libraries that Maven gives an application of {@code io.balsa:balsa}, with and without
 * the exclusions that the manual offers. Only Maven's own resolution shows what an exclusion takes
 * with it, and which versions an application gets without this build's dependency management.
 */
@Tag("slow")
@Tag("packaged")
class DependenciesTest {
  private static final Pattern COORDINATES = Pattern.compile("`([\\w.-]+):([\\w.*-]+)`");

  @SuppressWarnings("InlineFormatString") // It is too long for that.
  private static final String POM =
      """
      <project xmlns="http://maven.apache.org/POM/4.0.0">
        <modelVersion>4.0.0</modelVersion>
        <groupId>app</groupId><artifactId>app</artifactId><version>1</version>
        <dependencies><dependency>
          <groupId>io.balsa</groupId><artifactId>balsa</artifactId><version>%s</version>
          <exclusions>%s</exclusions>
        </dependency></dependencies>
      </project>
      """;

  @RegisterExtension public static final Servers servers = new Servers();

  private static MavenRepository repository;
  private static List<Path> everything;

  @TempMember TestMember member;

  private record Exclusion(String group, String artifact) {
    String xml() {
      return "<exclusion><groupId>%s</groupId><artifactId>%s</artifactId></exclusion>"
          .formatted(group, artifact);
    }

    Path folder() {
      return repository
          .directory()
          .resolve(group.replace('.', '/') + "/" + artifact.replace("*", ""));
    }
  }

  @BeforeAll
  static void resolveWithoutExclusions() throws IOException {
    repository = MavenRepository.withBuiltArtifacts(servers.directory());
    everything = resolve(List.of());
  }

  @Test
  void theDependenciesWeighLessThan28Megabytes() {
    assertThat(
            everything.stream()
                .filter(jar -> !jar.getFileName().toString().startsWith("balsa-"))
                .mapToLong(jar -> jar.toFile().length())
                .sum())
        .isBetween(1_000_000L, 28_000_000L);
  }

  @Test
  void anApplicationKeepsTheSpringSecurityOfSpringBoot3() {
    assertThat(everything)
        .anyMatch(jar -> jar.getFileName().toString().startsWith("spring-security-crypto-6."));
  }

  /** A signature breaks a fat jar, and a provider could displace that of the application. */
  @Test
  void noJarIsSignedOrProvidesACacheAClusterManagerOrALogger() throws IOException {
    Pattern harmful =
        Pattern.compile(
            "META-INF/[^/]+\\.(SF|RSA|DSA|EC)"
                + "|META-INF/services/.*\\.(CachingProvider|SLF4JServiceProvider)"
                + "|io/vertx/spi/cluster/.*");
    for (Path jar : everything) {
      try (ZipFile zip = new ZipFile(jar.toFile())) {
        assertThat(zip.stream().map(ZipEntry::getName).filter(harmful.asMatchPredicate()))
            .as("in %s", jar.getFileName())
            .isEmpty();
      }
    }
  }

  @Test
  void eachExclusionOfTheManualNamesADependency() {
    assertThat(exclusions(need -> true))
        .allMatch(each -> everything.stream().anyMatch(jar -> jar.startsWith(each.folder())));
  }

  @Test
  void aMemberServesEachApiWithAllExclusionsThatTheManualAllowsIt() throws IOException {
    List<Path> libraries = resolve(exclusions(need -> !need.contains("run a member")));
    String data = servers.directory().resolve("data").toString();

    assertThat(run(libraries, GuestPrograms.Member.class, data, Ports.freeUrl(), Ports.freeUrl()))
        .contains("read welcome", "\"value\":\"d2VsY29tZQ==\"")
        .contains("# TYPE balsa_http_requests_seconds histogram");
  }

  @Test
  void aClientRunsWithAllExclusions() throws IOException {
    List<Path> libraries = resolve(exclusions(need -> true));

    assertThat(run(libraries, GuestPrograms.Client.class, member.url())).contains("read welcome");
  }

  /** Returns the exclusions in those rows of the manual's table whose second cell matches. */
  private static List<Exclusion> exclusions(Predicate<String> need) {
    List<Exclusion> exclusions =
        Page.of("docs/compatibility.md").table("dependencies of `io.balsa:balsa`").stream()
            .filter(row -> need.test(row.get(1)))
            .flatMap(row -> COORDINATES.matcher(row.get(0)).results())
            .map(found -> new Exclusion(found.group(1), found.group(2)))
            .toList();
    assertThat(exclusions).isNotEmpty();
    return exclusions;
  }

  private static List<Path> resolve(List<Exclusion> exclusions) throws IOException {
    Path project = Files.createTempDirectory(servers.directory(), "application-");
    String xml = exclusions.stream().map(Exclusion::xml).collect(Collectors.joining());
    Files.writeString(
        project.resolve("pom.xml"), POM.formatted(System.getProperty("balsa.version"), xml));
    return Stream.of(new MavenProject(project, repository).classPath().split(File.pathSeparator))
        .filter(entry -> entry.endsWith(".jar"))
        .map(Path::of)
        .toList();
  }

  private static String run(List<Path> libraries, Class<?> program, String... arguments)
      throws IOException {
    String classPath =
        Stream.concat(libraries.stream(), Stream.of(Path.of("target/test-classes")))
            .map(entry -> entry.toAbsolutePath().toString())
            .collect(Collectors.joining(File.pathSeparator));
    List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
    command.addAll(MavenProject.QUICK_JVM);
    command.addAll(List.of("-cp", classPath, program.getName()));
    command.addAll(List.of(arguments));
    try (MavenProject.Program running = MavenProject.start(servers.directory(), command)) {
      return running.output(0);
    }
  }
}
