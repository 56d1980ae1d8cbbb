package io.balsa.cluster.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Servers;
import io.balsa.cluster.artifacts.MavenProject;
import io.balsa.cluster.artifacts.MavenRepository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the tests in {@code src/test/applications/spring-lifecycle} and {@code spring-mocks} with
 * the shaded jar, on each supported Spring Boot.
 */
@Tag("slow")
@Tag("packaged")
class SpringLifecycleTest {
  private static final Path APPLICATIONS = Path.of("src/test/applications");

  @RegisterExtension final Servers servers = new Servers();

  @Test
  void springBoot3() throws IOException {
    assertPassesWithParentOf("spring-boot-3");
  }

  @Test
  void springBoot4() throws IOException {
    assertPassesWithParentOf("spring-boot-4");
  }

  @ParameterizedTest
  @ValueSource(strings = {"spring-boot-3", "spring-boot-4"})
  void virtualThreads(String application) throws IOException {
    assertPassesWithParentOf(application, "-Dspring.threads.virtual.enabled=true");
  }

  @ParameterizedTest
  @ValueSource(strings = {"spring-boot-3", "spring-boot-4"})
  void mockedBeans(String application) throws IOException {
    assertThat(runTests("spring-mocks", application))
        .contains("in app.MockedBeansTest", "in app.UntouchedMockTest");
  }

  private void assertPassesWithParentOf(String application, String... options) throws IOException {
    assertThat(runTests("spring-lifecycle", application, options))
        .contains(
            "in app.ComparisonTest", "in app.StartTest", "in app.StopTest", "in app.ShedLockTest");
  }

  /** Runs a project's tests with the Spring Boot of an application, and returns Maven's output. */
  private String runTests(String name, String application, String... options) throws IOException {
    Path project = Files.createDirectories(servers.directory().resolve(application));
    Servers.copyAll(APPLICATIONS.resolve(name), project);
    SpringBootParent.copy(APPLICATIONS.resolve(application), project);

    return new MavenProject(project, MavenRepository.withBuiltArtifacts(servers.directory()))
        .maven(Stream.concat(Stream.of(options), Stream.of("test")).toArray(String[]::new));
  }
}
