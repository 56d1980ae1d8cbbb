package io.balsa.cluster.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Alarms;
import io.balsa.cluster.Servers;
import io.balsa.cluster.artifacts.MavenProject;
import io.balsa.cluster.artifacts.MavenProject.Program;
import io.balsa.cluster.artifacts.MavenRepository;
import io.balsa.kit.Ports;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Builds sample applications from the artifacts of this build, and runs them. Each application that
 * is expected to work uses its framework's own BOM, without exclusions or version overrides, and
 * checks itself with {@code Checks.java}.
 */
abstract class SampleApplications {
  private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");
  static final String SHADED = "balsa-shaded";
  static final String UNSHADED = "balsa";
  private static final String PASSED = "passed, and ended by itself";

  @RegisterExtension public static final Servers servers = new Servers();

  static MavenRepository repository;

  @BeforeAll
  static void install() throws IOException {
    repository = MavenRepository.withBuiltArtifacts(servers.directory());
  }

  /** The folder of the applications' projects. */
  abstract Path sources() throws IOException;

  /** Lets a subclass skip an application's test before the application is built. */
  void skipIfTestedElsewhere(String application) throws IOException {}

  /** Lets a subclass use a Spring Boot application further, without building it again. */
  void operate(Application spring) throws IOException {}

  @Test
  void plainMain() throws IOException {
    Application plain = build("plain", SHADED);

    assertPasses(plain.start("-cp", plain.classPath(), plain.file("Main.java")));
  }

  @Test
  void aThousandVirtualThreadsWithoutAWarning() throws IOException {
    Application plain = build("plain", SHADED);

    String output =
        assertPasses(plain.start("-cp", plain.classPath(), plain.file("VirtualThreads.java")));

    // Vert.x reports a blocked thread whenever the machine is busy. That is not a JVM warning.
    assertThat(output.lines().filter(line -> !Alarms.isBlockedLoop(line)))
        .noneMatch(line -> line.toLowerCase(Locale.ROOT).contains("warning"));
  }

  @Test
  void modulePath() throws IOException {
    Application modular = build("module-path", SHADED);

    assertPasses(modular.start("-p", modular.classPath(), "-m", "app/app.App"));
  }

  @Test
  void modulePathWithTheOptionsThatTheUnshadedArtifactAsksFor() throws IOException {
    Application modular = build("module-path", UNSHADED);
    String[] launch = {"-p", modular.classPath(), "-m", "app/app.App"};
    String refusal = modular.start(launch).output(1);
    Matcher cure = Pattern.compile("start the JVM with (.*)").matcher(refusal);
    assertThat(cure.find()).as(refusal).isTrue();

    List<String> words = new ArrayList<>(List.of(cure.group(1).split(" ")));
    words.addAll(List.of(launch));
    assertPasses(modular.start(words.toArray(String[]::new)));
  }

  @Test
  void springBoot3WithWebFlux() throws IOException {
    Application spring = build("spring-boot-3", SHADED);

    assertPasses(spring.start("-jar", spring.file("target/app-1.jar")));
    operate(spring);
  }

  @ParameterizedTest
  @ValueSource(strings = {SHADED, UNSHADED})
  void springBoot4(String artifact) throws IOException {
    Application spring = build("spring-boot-4", artifact);

    assertPasses(spring.start("-jar", spring.file("target/app-1.jar")));
    operate(spring);
  }

  @Test
  void springTestsWithThreeCachedContextsATrainingRunAndSpringsOwnHazelcast() throws IOException {
    Application spring = build("spring-tests", SHADED); // Runs its tests.
    assertThat(spring.directory().resolve("target/surefire-reports").toFile().list())
        .filteredOn(name -> name.startsWith("TEST-"))
        .hasSize(3);

    Program training =
        spring.start("-Dspring.context.exit=onRefresh", "-cp", spring.classPath(), "app.App");
    assertThat(training.output(0)).contains("starting no member").doesNotContain("recovered");
    assertThat(training.log().resolveSibling("balsa-data")).doesNotExist();
    assertThat(spring.directory().resolve("balsa-data")).doesNotExist();

    assertPasses(
        spring.start("-Dhazelcast.port=" + Ports.free(), "-cp", spring.classPath(), "app.App"));
  }

  @Test
  void aWarThatIsRedeployedTenTimesLeavesNothingInTomcat() throws IOException {
    Application tomcat = build("tomcat", SHADED);
    Map<Boolean, List<String>> isInWar =
        Stream.of(tomcat.classPath().split(File.pathSeparator))
            .collect(Collectors.partitioningBy(jar -> jar.matches(".*/(balsa|slf4j)-[^/]*jar")));
    Path war = tomcat.directory().resolve("shop.war");
    try (FileSystem zip = FileSystems.newFileSystem(war, Map.of("create", true))) {
      Path libraries = Files.createDirectories(zip.getPath("WEB-INF/lib"));
      for (String jar : isInWar.get(true)) {
        Files.copy(Path.of(jar), libraries.resolve(Path.of(jar).getFileName().toString()));
      }
      Path classes = Files.createDirectories(zip.getPath("WEB-INF/classes/app"));
      for (String name : List.of("Shop.class", "Checks.class")) {
        Files.move(Path.of(tomcat.file("target/classes/app"), name), classes.resolve(name));
      }
    }

    String output =
        tomcat
            .start( // Tomcat's leak detection needs these options.
                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                "--add-opens=java.base/java.io=ALL-UNNAMED",
                "--add-opens=java.rmi/sun.rmi.transport=ALL-UNNAMED",
                "-cp",
                String.join(File.pathSeparator, isInWar.get(false)),
                "app.Container",
                war.toString())
            .output(0);

    assertThat(output)
        .contains("class loaders that are left: 0")
        .doesNotContain("SEVERE", "memory leak", "Illegal access");
  }

  @Test
  void quarkus() throws IOException {
    Application quarkus = build("quarkus", SHADED);

    assertPasses(quarkus.start("-jar", quarkus.file("target/quarkus-app/quarkus-run.jar")));
  }

  @Test
  void vertx4() throws IOException {
    assertPasses(build("vertx-4", SHADED).startApp());
  }

  @Test
  void vertx4IsRefusedByTheUnshadedArtifactWithTheCure() throws IOException {
    Application vertx = build("vertx-4-refused", UNSHADED);

    for (String api : List.of("jdk", "vertx")) {
      assertThat(vertx.startApp(api).output(1))
          .contains("found 4.5.", "Vert.x 5.2", "io.balsa:balsa-shaded")
          .doesNotContain("NoClassDefFoundError", "NoSuchMethodError");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {SHADED, UNSHADED})
  void grpcJavaWithProtobuf3(String artifact) throws IOException {
    Application grpc = build("grpc-java", artifact);

    assertThat(grpc.classPath()).contains("/protobuf-java-3.25.");
    assertPasses(grpc.startApp());
  }

  @Test
  void threeInstancesFormAClusterThroughTheirOwnHazelcast() throws IOException {
    Application application = build("hazelcast", SHADED);
    List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
    String addresses =
        ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    List<Program> instances = new ArrayList<>();
    for (int i = 0; i < ports.size(); i++) {
      instances.add(application.startApp("n" + (i + 1), ports.get(i).toString(), addresses));
    }

    for (Program instance : instances) {
      instance.awaitOutput(output -> output.contains("counted three instances"));
    }
    for (Program instance : instances) {
      instance.process().getOutputStream().close();
      assertPasses(instance);
    }
  }

  /** Asserts that the application passes its own checks, and returns its output. */
  static String assertPasses(Program application) {
    String output = application.output(0);
    assertThat(output)
        .contains(PASSED)
        .doesNotContain("ERROR", "NoClassDefFoundError", "NoSuchMethodError");
    return output;
  }

  /** Builds an application. The arguments go to Maven, before the phase {@code package}. */
  Application build(String name, String artifact, String... arguments) throws IOException {
    return build(copy(name, artifact), artifact, arguments);
  }

  /** Copies an application's project into a new directory. */
  Path copy(String name, String artifact) throws IOException {
    skipIfTestedElsewhere(name);
    Path directory = Files.createTempDirectory(servers.directory(), name + "-" + artifact + "-");
    Servers.copyAll(sources().resolve(name), directory);
    Path sources = Files.createDirectories(directory.resolve("src/main/java/app"));
    Files.copy(sources().resolve("Checks.java"), sources.resolve("Checks.java"));
    return directory;
  }

  Application build(Path directory, String artifact, String... arguments) throws IOException {
    List<String> words = new ArrayList<>(List.of(arguments));
    words.addAll(List.of("-Dbalsa.artifact=" + artifact, "package"));
    String classPath =
        new MavenProject(directory, repository).classPath(words.toArray(String[]::new));
    assertThat(MavenProject.names(classPath))
        .filteredOn(jar -> jar.startsWith("balsa"))
        .containsExactly(artifact + "-" + System.getProperty("balsa.version") + ".jar");
    return new Application(directory, classPath);
  }

  /** A built application. */
  record Application(Path directory, String classPath) {
    String file(String path) {
      return directory.resolve(path).toString();
    }

    Program startApp(String... arguments) throws IOException {
      List<String> words = new ArrayList<>(List.of("-cp", classPath, "app.App"));
      words.addAll(List.of(arguments));
      return start(words.toArray(String[]::new));
    }

    /** Starts a Spring Boot application so that it keeps running. */
    Program serve(List<String> variables, List<String> options) throws IOException {
      List<String> launcher = new ArrayList<>(List.of("env"));
      launcher.addAll(variables);
      List<String> words = new ArrayList<>(options);
      words.addAll(List.of("-jar", file("target/app-1.jar"), "serve"));
      return start(launcher, words.toArray(String[]::new));
    }

    /** Starts the application in an empty working directory, with free ports for its member. */
    Program start(String... arguments) throws IOException {
      return start(List.of(), arguments);
    }

    private Program start(List<String> launcher, String... arguments) throws IOException {
      Path home = Files.createTempDirectory(directory, "run-");
      List<String> words = new ArrayList<>(launcher);
      words.add(JAVA.toString());
      words.addAll(MavenProject.QUICK_JVM);
      words.add("-Djava.io.tmpdir=" + home);
      words.add("-Dclient.url=" + Ports.freeUrl());
      words.add("-Dpeer.url=" + Ports.freeUrl());
      words.addAll(List.of(arguments));
      return servers.closeLater(MavenProject.start(home, words));
    }
  }
}
