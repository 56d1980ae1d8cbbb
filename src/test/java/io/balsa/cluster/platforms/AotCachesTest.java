package io.balsa.cluster.platforms;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.BalsaJar;
import io.balsa.cluster.ClientPort;
import io.balsa.cluster.Signals;
import io.balsa.deploy.DeployFiles;
import io.balsa.deploy.Dockerfile;
import io.balsa.kit.Output;
import io.balsa.kit.Ports;
import io.balsa.kit.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the launcher with the caches that {@code src/test/run} has written, and without them. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs the /proc of Linux")
@Tag("packaged")
@Tag("extended")
class AotCachesTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final List<String> CACHES = List.of("balsa-members.aot", "balsa-commands.aot");

  private final int port = Ports.free();
  @TempDir private Path home;
  private Process process;

  enum Deployment {
    IMAGE_ON_ONE_PROCESSOR,
    SYSTEMD_UNIT,
    DEV
  }

  enum Cache {
    FITTING,
    MISSING,
    OF_ANOTHER_JVM
  }

  @BeforeEach
  void installLauncher() throws IOException {
    copy("balsa");
  }

  @AfterEach
  void kill() {
    if (process != null) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().onExit().join();
    }
  }

  private void copy(String name) throws IOException {
    Files.copy(
        BalsaJar.jar().resolveSibling(name),
        home.resolve(name),
        StandardCopyOption.COPY_ATTRIBUTES);
  }

  private void install(Cache cache) throws IOException {
    if (cache == Cache.FITTING) { // The launcher follows the link to the caches.
      Files.createSymbolicLink(home.resolve("balsa.jar"), BalsaJar.jar().toAbsolutePath());
      return;
    }
    copy("balsa.jar");
    for (String name : cache == Cache.OF_ANOTHER_JVM ? CACHES : List.<String>of()) {
      Path jar = home.resolve("balsa.jar").toRealPath();
      Path file = Files.writeString(home.resolve(name), "\n25.0.0+1 " + jar + "\n");
      Files.setLastModifiedTime(file, Files.getLastModifiedTime(jar));
    }
  }

  private static Map<String, String> variables(Deployment deployment) {
    return switch (deployment) {
      case IMAGE_ON_ONE_PROCESSOR ->
          Map.of(
              "DEFAULT_JAVA_OPTS",
              Dockerfile.parse(DeployFiles.text("docker/Dockerfile"))
                  .environment()
                  .get("DEFAULT_JAVA_OPTS"),
              "JAVA_TOOL_OPTIONS",
              "-XX:ActiveProcessorCount=1 -XX:MaxRAM=1g");
      case SYSTEMD_UNIT ->
          Map.of(
              "DEFAULT_JAVA_OPTS",
              value("systemd/balsa.service", "Environment=\"DEFAULT_JAVA_OPTS="),
              "JAVA_OPTS",
              value("systemd/balsa.env", "JAVA_OPTS="));
      case DEV -> Map.of();
    };
  }

  private static String value(String file, String prefix) {
    return DeployFiles.text(file)
        .lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()).replace("\"", ""))
        .findFirst()
        .orElseThrow();
  }

  private ProcessBuilder balsa(Map<String, String> variables, String arguments) {
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", "exec ./balsa " + arguments).directory(home.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().putAll(variables);
    return builder;
  }

  @ParameterizedTest
  @CsvSource({
    "IMAGE_ON_ONE_PROCESSOR, FITTING",
    "IMAGE_ON_ONE_PROCESSOR, OF_ANOTHER_JVM",
    "SYSTEMD_UNIT, FITTING",
    "SYSTEMD_UNIT, MISSING",
    "DEV, FITTING",
    "DEV, OF_ANOTHER_JVM"
  })
  void aMemberAndACommandWork(Deployment deployment, Cache cache) throws IOException {
    install(cache);
    Map<String, String> variables = variables(deployment);
    int first = deployment == Deployment.DEV ? Ports.freeWithNext() : port;
    ClientPort member = ClientPort.ofPort(first);
    String start =
        deployment == Deployment.DEV
            ? "dev --ports %d,%d,%d".formatted(first, Ports.freeWithNext(), Ports.freeWithNext())
            : "server --listen-client-urls %s --listen-peer-urls %s"
                .formatted(member.base(), Ports.freeUrl());
    process = balsa(variables, start + " > log 2>&1").start();
    until("the member serves", LIMIT, () -> member.get("/readyz").status() == 200);
    assertThat(member.put("greeting", "hello").status()).isEqualTo(200);

    ProcessBuilder get = balsa(variables, "get greeting --endpoints " + member.base());
    get.environment().put("JDK_JAVA_OPTIONS", "-Xlog:class+load:file=classes");
    Output got = Subprocess.run(get);

    boolean fits = cache == Cache.FITTING;
    assertThat(got.out()).isEqualTo("hello");
    assertThat(got.err()).doesNotContainIgnoringCase("aot");
    assertThat(has(home.resolve("classes"), "GetCommand source: shared objects")).isEqualTo(fits);
    assertThat(has(Path.of("/proc/" + process.pid(), "maps"), "balsa-members.aot")).isEqualTo(fits);
    assertThat(has(home.resolve("log"), "aot"))
        .as("whether the member has mentioned its cache")
        .isEqualTo(cache == Cache.OF_ANOTHER_JVM && deployment != Deployment.DEV);
    Signals.send(process, "TERM");
    assertThat(Signals.awaitExit(process, LIMIT)).isZero();
  }

  private static boolean has(Path file, String text) throws IOException {
    return Files.readString(file).contains(text);
  }

  private List<ProcessHandle> startRecording() throws IOException {
    copy("balsa.jar");
    Files.createDirectory(home.resolve("tmp"));
    String temporary = "-Djava.io.tmpdir=" + home.resolve("tmp");
    process = balsa(Map.of("JAVA_OPTS", temporary), "archive > log 2>&1").start();
    until("a JVM records", LIMIT, () -> !recorders().isEmpty());
    return recorders();
  }

  private List<ProcessHandle> recorders() {
    return process
        .children()
        .filter(child -> child.info().commandLine().orElse("").contains("AOTMode=record"))
        .toList();
  }

  private void assertNothingIsLeft() {
    assertThat(home.toFile().list()).containsOnly("balsa", "balsa.jar", "log", "tmp");
    assertThat(home.resolve("tmp")).isEmptyDirectory();
  }

  @Test
  void anInterruptedCreationLeavesNothing() throws IOException {
    List<ProcessHandle> recorders = startRecording();

    Signals.send(process, "TERM");

    assertThat(Signals.awaitExit(process, LIMIT)).isNotZero();
    assertThat(recorders).noneMatch(ProcessHandle::isAlive);
    assertNothingIsLeft();
  }

  @Test
  void aFailedCreationSaysSoAndLeavesNothing() throws IOException {
    startRecording().forEach(ProcessHandle::destroyForcibly);

    assertThat(Signals.awaitExit(process, LIMIT)).isEqualTo(1);
    assertThat(home.resolve("log")).content().contains("balsa-members.aot has exited with 137");
    assertNothingIsLeft();
  }
}
