package io.balsa.cluster.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.ClientPort;
import io.balsa.cluster.Servers;
import io.balsa.cluster.artifacts.MavenProject;
import io.balsa.cluster.artifacts.MavenProject.Program;
import io.balsa.cluster.artifacts.MavenRepository;
import io.balsa.kit.Ports;
import io.balsa.manual.Block;
import io.balsa.manual.Page;
import io.balsa.manual.Step;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The walk-throughs of {@code docs/embed.md} and {@code docs/vertx.md}: Maven projects of their own
 * that depend on the jars as any application would. They run by the pages' commands, but on other
 * ports.
 */
@Tag("packaged")
@Tag("extended")
class EmbeddedApplicationTest {
  private static final Path PLAIN = Path.of("src/test/applications/plain");
  private static final Path VERTX = Path.of("src/test/applications/vertx-5");
  private static final String RUN_PLAIN = "mvn -q compile exec:java";
  private static final String RUN_VERTX = "mvn -B -ntp compile exec:java";
  private static final String VISIT = "curl -X POST http://127.0.0.1:8080/visits";

  @RegisterExtension static final Servers servers = new Servers();

  private static MavenRepository repository;

  @BeforeAll
  static void install() throws IOException {
    repository = MavenRepository.withBuiltArtifacts(servers.directory());
  }

  @Test
  void thePagesHaveNoOtherCommands() {
    assertThat(steps())
        .extracting(Step::command)
        .containsExactlyInAnyOrder(RUN_PLAIN, RUN_VERTX, VISIT);
  }

  @Test
  void aPlainMainTakesALockWithOneDependencyInTenLines() throws IOException {
    MavenProject project = copy(PLAIN);
    Path source = project.directory().resolve("src/main/java/App.java");
    assertThat(lines(source)).isLessThanOrEqualTo(10);
    // The default ports may be in use, and only settings can change them.
    String withFreePorts =
        "start(new io.balsa.jdk.MemberSettings().listenClientUrls(\"%s\").listenPeerUrl(\"%s\"))"
            .formatted(Ports.freeUrl(), Ports.freeUrl());
    assertThat(source).content().contains("BalsaMember.start()");
    Files.writeString(source, Files.readString(source).replace("start()", withFreePorts));

    try (Program application = project.startMaven(RUN_PLAIN)) {
      assertThat(application.output(0)).matches(step(RUN_PLAIN)::prints, "what the page shows");
    }
    assertThat(MavenProject.names(project.classPath()))
        .map(name -> name.replaceFirst("-\\d.*", ""))
        .containsExactly("classes", "balsa-shaded", "slf4j-api");
  }

  @Test
  @Tag("slow")
  void aShortVerticleServesRequestsAndExitsWhenItsMemberEnds() throws IOException {
    MavenProject project = copy(VERTX);
    assertThat(lines(VERTX.resolve("src/main/java/app/App.java"))).isLessThanOrEqualTo(35);

    String testOptions = "-DargLine=" + String.join(" ", MavenProject.QUICK_JVM);
    assertThat(project.maven(testOptions, "test")).contains("BUILD SUCCESS");

    ClientPort port = ClientPort.ofPort(Ports.free());
    JsonObject settings =
        JsonObject.of(
            "dataDir",
            "data",
            "listenClientUrls",
            Ports.freeUrl(),
            "listenPeerUrls",
            Ports.freeUrl());
    JsonObject options = JsonObject.of("port", port.base().getPort(), "balsa", settings);
    Files.writeString(project.directory().resolve("options.json"), options.encode());
    try (Program application =
        project.startMaven(RUN_VERTX, "-Dexec.args=app.App -conf options.json")) {
      application.awaitOutput(step(RUN_VERTX)::beginsWith);
      application.awaitOutput(printed -> printed.contains("Succeeded in deploying verticle"));
      assertThat(port.send("POST", "/visits", null).text()).matches(step(VISIT)::prints);

      Files.move(project.directory().resolve("data"), project.directory().resolve("lost"));

      assertThat(application.output(1))
          .doesNotContain("Timed out waiting for Vert.x", "BUILD FAILURE");
    }
  }

  private static MavenProject copy(Path application) {
    Path directory = servers.directory().resolve(application.getFileName());
    Servers.copyAll(application, directory);
    return new MavenProject(directory, repository);
  }

  private static long lines(Path source) throws IOException {
    try (Stream<String> lines = Files.lines(source)) {
      return lines.filter(line -> !line.isBlank()).count();
    }
  }

  private static Step step(String command) {
    return steps().stream()
        .filter(step -> step.command().equals(command))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no page runs " + command));
  }

  private static List<Step> steps() {
    return Stream.of("docs/embed.md", "docs/vertx.md")
        .flatMap(page -> Page.of(page).blocks().stream())
        .filter(Block::isRun)
        .flatMap(block -> block.steps().stream())
        .toList();
  }
}
