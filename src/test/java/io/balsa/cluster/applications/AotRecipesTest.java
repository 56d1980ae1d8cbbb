package io.balsa.cluster.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Servers;
import io.balsa.cluster.artifacts.MavenProject;
import io.balsa.cluster.artifacts.MavenProject.Program;
import io.balsa.cluster.artifacts.MavenRepository;
import io.balsa.deploy.Dockerfile;
import io.balsa.kit.Ports;
import io.balsa.manual.Page;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Follows the manual's recipes for an AOT cache, with a folder in place of the image. */
@Tag("slow")
@Tag("packaged")
class AotRecipesTest {
  private static final Path SAMPLES = Path.of("src/test/applications");
  private static final Duration STEP_LIMIT = Duration.ofMinutes(10);

  @RegisterExtension static final Servers servers = new Servers();

  private static MavenRepository repository;
  private Path project;
  private Path image;

  @BeforeAll
  static void install() throws IOException {
    repository = MavenRepository.withBuiltArtifacts(servers.directory());
  }

  @BeforeEach
  void createFolders() throws IOException {
    project = Files.createTempDirectory(servers.directory(), "project-");
    image = Files.createTempDirectory(servers.directory(), "image-");
    Files.createDirectory(image.resolve("tmp"));
  }

  @Test
  void plainJava() throws IOException {
    copy("plain");
    Files.copy(project.resolve("Main.java"), project.resolve("src/main/java/Main.java"));
    String libraries = build();
    writeJar("Main", project.resolve("target/app-1.jar") + File.pathSeparator + libraries);

    follow(0);

    SampleApplications.assertPasses(start(0));
    assertUsedTheCache(0);
  }

  @Test
  void theVertxSample() throws IOException {
    Servers.copyAll(SAMPLES.resolve("vertx-5"), project);
    build();
    Files.copy(project.resolve("target/shop.jar"), image.resolve("app.jar"));
    JsonObject member =
        JsonObject.of("listenClientUrls", Ports.freeUrl(), "listenPeerUrls", "none");
    JsonObject config = JsonObject.of("port", 0, "billingPort", 0, "balsa", member);

    follow(0);

    start(0, "-conf", config.encode())
        .awaitOutput(output -> output.contains("Succeeded in deploying"));
    assertUsedTheCache(0);
  }

  @Test
  void springBoot() throws IOException {
    copy("spring-boot-4");
    Files.writeString(
        project.resolve("src/main/java/app/Work.java"),
        """
        package app;

        @org.springframework.stereotype.Component
        class Work {
          Work(io.balsa.jdk.BalsaStore balsa) {
            if (System.getProperty("spring.context.exit") != null) {
              System.out.println("the bean has ports: " + ((io.balsa.jdk.BalsaMember) balsa).clientPorts());
              balsa.job("job", java.time.Duration.ofSeconds(1)).schedule(_ -> System.out.println("own work"));
              balsa.election("leader").whileLeading("", _ -> System.out.println("own work"));
            }
          }
        }
        """);
    build();
    Files.copy(project.resolve("target/app-1.jar"), image.resolve("app.jar"));

    assertThat(follow(1)).contains("the bean has ports: []").doesNotContain("own work");

    SampleApplications.assertPasses(start(1));
    assertUsedTheCache(1);
  }

  private void copy(String sample) throws IOException {
    Servers.copyAll(SAMPLES.resolve(sample), project);
    Path sources = Files.createDirectories(project.resolve("src/main/java/app"));
    Files.copy(SAMPLES.resolve("Checks.java"), sources.resolve("Checks.java"));
  }

  /** Builds the project, and returns the jars of its libraries. */
  private String build() throws IOException {
    String classPath =
        new MavenProject(project, repository).classPath("-Dmaven.test.skip", "package");
    return Stream.of(classPath.split(File.pathSeparator))
        .filter(entry -> entry.endsWith(".jar"))
        .collect(Collectors.joining(File.pathSeparator));
  }

  private void writeJar(String mainClass, String classPath) throws IOException {
    List<String> names = new ArrayList<>();
    for (String entry : classPath.split(File.pathSeparator, -1)) {
      Path jar = Path.of(entry);
      names.add(Files.copy(jar, image.resolve(jar.getFileName())).getFileName().toString());
    }
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, mainClass);
    manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, String.join(" ", names));
    new JarOutputStream(Files.newOutputStream(image.resolve("app.jar")), manifest).close();
  }

  private static Dockerfile recipe(int number) {
    String lines = Page.of("docs/embed.md").section("A fast start").blocks().get(number).text();
    assertThat(lines.lines()).hasSizeLessThanOrEqualTo(5);
    return Dockerfile.parse("FROM scratch\n" + lines);
  }

  /** Runs the recipe's build steps, and returns their output. */
  private String follow(int recipe) throws IOException {
    String steps = String.join(" && ", recipe(recipe).buildSteps());

    String output = run("", List.of("sh", "-c", steps)).output(0, STEP_LIMIT);

    assertThat(output).contains("AOTCache creation is complete").doesNotContain("has failed");
    assertThat(image.resolve("balsa-data")).doesNotExist();
    assertThat(image.resolve("tmp").toFile().list()).noneMatch(name -> name.startsWith("balsa"));
    return output;
  }

  private Program start(int recipe, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(recipe(recipe).entryPoint());
    command.addAll(List.of(arguments));
    return run("-Xlog:class+load,aot+codecache*=debug:file=jvm.log", command);
  }

  private Program run(String javaOptions, List<String> command) throws IOException {
    List<String> words = new ArrayList<>(List.of("env"));
    words.add("PATH=" + System.getProperty("java.home") + "/bin:" + System.getenv("PATH"));
    words.add(
        "JDK_JAVA_OPTIONS=-Djava.io.tmpdir=tmp -Dclient.url=%s -Dpeer.url=%s %s"
            .formatted(Ports.freeUrl(), Ports.freeUrl(), javaOptions));
    words.addAll(command);
    return servers.closeLater(MavenProject.start(image, words));
  }

  private void assertUsedTheCache(int recipe) throws IOException {
    List<String> log = Files.readAllLines(image.resolve("jvm.log"));
    assertThat(log)
        .filteredOn(line -> line.contains("engine.consensus.RaftLoop source"))
        .singleElement()
        .asString()
        .endsWith("shared objects file");
    assertThat(log)
        .filteredOn(line -> line.contains("codecache"))
        .as("the cache has no machine code for the processor of the build")
        .anyMatch(line -> line.endsWith("AOT Code Cache is empty"));

    String list =
        "-XX:+UnlockDiagnosticVMOptions -XX:+AOTPrintTrainingInfo -XX:+PrintSharedArchiveAndExit";
    String contents = run(list, recipe(recipe).entryPoint()).output(0);
    assertThat(contents.contains("consensus/RaftLoop[A].fromPeer("))
        .as("whether the cache has a profile of the code that handles a peer's messages")
        .isTrue();
  }
}
