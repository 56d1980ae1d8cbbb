package io.balsa.cluster;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Ports;
import io.balsa.manual.Block;
import io.balsa.manual.Page;
import io.balsa.manual.Step;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A small Maven project of its own, {@code src/test/application}, that depends on the jar as any
 * application would.
 */
class EmbeddedApplicationTest {
  private static final Path APPLICATION = Path.of("src", "test", "application");
  private static final int LINES_MAX = 25;
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @RegisterExtension final Servers servers = new Servers();

  @Test
  void startsAMemberTakesALockAndWatchesAKeyInTwentyFiveLines() throws Exception {
    Path project = servers.directory().resolve("application");
    Servers.copyAll(APPLICATION, project);
    Path repository = repositoryWithBalsa(System.getProperty("balsa.version"));

    String output =
        run(
            project,
            "mvn",
            "-B",
            "-ntp",
            "-Dmaven.repo.local=" + repository,
            "-DargLine=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dclient.port="
                + Ports.free()
                + " -Dpeer.port="
                + Ports.free(),
            "test");

    assertThat(output).contains("seen hello").contains("BUILD SUCCESS");
    runsByTheCommandOfThePage(project, repository);
    try (Stream<String> lines = Files.lines(APPLICATION.resolve("src/main/java/app/App.java"))) {
      assertThat(lines.filter(line -> !line.isBlank()).count()).isLessThanOrEqualTo(LINES_MAX);
    }
  }

  /** As {@code docs/embed.md} says, but for the ports. */
  private void runsByTheCommandOfThePage(Path project, Path repository) throws Exception {
    List<Step> steps =
        Page.of("docs/embed.md").blocks().stream()
            .filter(Block::isRun)
            .flatMap(block -> block.steps().stream())
            .toList();
    assertThat(steps).extracting(Step::command).first().asString().startsWith("mvn ");
    ClientPort port = ClientPort.ofPort(Ports.free());
    JsonObject options =
        new JsonObject()
            .put("listenClientUrls", port.base().toString())
            .put("listenPeerUrls", Ports.freeUrl());
    Files.writeString(project.resolve("options.json"), options.encode());
    List<String> words = new ArrayList<>(List.of(steps.get(0).command().split(" ")));
    words.add("-Dmaven.repo.local=" + repository);
    words.add("-Dexec.args=app.App -conf options.json");
    Path log = project.resolve("run.log");
    Process application =
        new ProcessBuilder(words)
            .directory(project.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    servers.closeLater(application::destroyForcibly);
    until(
        "the application prints what the page shows, in " + log,
        LIMIT,
        () -> steps.get(0).beginsWith(text(log)));

    assertThat(steps.get(1).command()).isEqualTo("curl http://127.0.0.1:2379/v1/kv/greeting");
    assertThat(steps.get(1).prints(port.get("/v1/kv/greeting").text())).isTrue();
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * All that this build has resolved, and the jar: this machine's own repository stays as it is.
   */
  private Path repositoryWithBalsa(String version) throws Exception {
    Path repository = servers.directory().resolve("repository");
    // Links take no time and no space; where the two are on different disks, a copy.
    String own = System.getProperty("maven.repository");
    run(
        servers.directory(),
        "sh",
        "-c",
        "cp -al \"$0\" \"$1\" 2>/dev/null || { rm -rf \"$1\"; cp -a \"$0\" \"$1\"; }",
        own,
        repository.toString());
    Path balsa = repository.resolve("io/balsa/balsa");
    run(servers.directory(), "rm", "-rf", balsa.toString());
    Path installed = Files.createDirectories(balsa.resolve(version));
    String name = "balsa-" + version;
    Files.copy(Path.of("target", name + ".jar"), installed.resolve(name + ".jar"));
    Files.copy(Path.of("pom.xml"), installed.resolve(name + ".pom"));
    return repository;
  }

  private static String run(Path directory, String... command) throws Exception {
    List<String> words = new ArrayList<>(List.of(command));
    File output = directory.resolve("output-" + words.get(0) + ".txt").toFile();
    ProcessBuilder program =
        new ProcessBuilder(words)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output);
    program.environment().put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
    Process process = program.start();
    int code = Signals.awaitExit(process, LIMIT);
    String text = Files.readString(output.toPath(), StandardCharsets.UTF_8);
    assertThat(code).as(text).isZero();
    return text;
  }
}
