package io.balsa.cluster.applications;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.ClientPort;
import io.balsa.cluster.Signals;
import io.balsa.cluster.artifacts.MavenProject;
import io.balsa.cluster.artifacts.MavenProject.Program;
import io.balsa.kit.Ports;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.regex.Pattern;

/** One instance of the Vert.x sample's fat jar, which a test can stop and start again. */
final class ShopInstance implements AutoCloseable {
  private static final Pattern SAMPLE_PORT = Pattern.compile("\\b(808|809|570|237|238)[123]\\b");
  private static final String LOG_REQUESTS = "-Dorg.slf4j.simpleLogger.log.app.Shop=debug";
  private static final Pattern ACCEPTED_WRITE =
      Pattern.compile("accepted PUT /(\\w+/[\\w-]+)[/\\r\\n]");
  private static final List<String> SHOP = List.of(LOG_REQUESTS, "-jar", "target/shop.jar");
  private static final List<String> WAREHOUSE =
      List.of(
          "-cp",
          "target/shop.jar",
          "app.Warehouse",
          "-cluster",
          "-cluster-host",
          "127.0.0.1",
          "--startup-timeout-seconds",
          "31536000");
  private static final int ENDED_BY_SIGTERM = 143;

  private final Path project;
  private final List<String> program;
  private final String file;
  private final JsonObject config;
  private final List<Program> runs = new ArrayList<>();
  private volatile boolean isStarting;

  private ShopInstance(Path project, List<String> program, String file) throws IOException {
    this.project = project;
    this.program = program;
    this.file = file;
    this.config = new JsonObject(Files.readString(project.resolve(file)));
  }

  /** Prepares three instances of the shop. */
  static List<ShopInstance> three(Path project) throws IOException {
    return prepare(project, SHOP);
  }

  /** Prepares three instances of the sample's clustered program, {@code Warehouse}. */
  static List<ShopInstance> threeWarehouses(Path project) throws IOException {
    return prepare(project, WAREHOUSE);
  }

  /** Prepares the instances of the sample's three configuration files, on free ports. */
  private static List<ShopInstance> prepare(Path project, List<String> program) throws IOException {
    var ports = new HashMap<String, Integer>();
    List<ShopInstance> instances = new ArrayList<>();
    for (String file : List.of("conf/n1.json", "conf/n2.json", "conf/n3.json")) {
      String moved =
          SAMPLE_PORT
              .matcher(Files.readString(project.resolve(file)))
              .replaceAll(port -> "" + ports.computeIfAbsent(port.group(), key -> Ports.free()));
      Files.writeString(project.resolve(file), moved);
      instances.add(new ShopInstance(project, program, file));
    }
    return instances;
  }

  /** Starts a JVM in the sample's project. */
  static Program java(Path project, List<String> arguments) throws IOException {
    List<String> words = new ArrayList<>();
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    words.addAll(MavenProject.QUICK_JVM);
    words.add("-Xmx384m");
    words.addAll(arguments);
    return MavenProject.start(project, words);
  }

  String name() {
    return config.getJsonObject("balsa").getString("name");
  }

  /** Returns the URL of the member's client port. */
  String clientUrl() {
    return config.getJsonObject("balsa").getString("listenClientUrls");
  }

  /** Returns the shop's own web server. */
  ClientPort web() {
    return ClientPort.ofPort(config.getInteger("port"));
  }

  /** Returns the web server of the shop's virtual-thread verticle. */
  ClientPort billing() {
    return ClientPort.ofPort(config.getInteger("billingPort"));
  }

  /** Whether the instance was started, and has not been seen ready since. */
  boolean isStarting() {
    return isStarting;
  }

  void start() throws IOException {
    isStarting = true;
    List<String> arguments = new ArrayList<>(program);
    arguments.addAll(List.of("-conf", file));
    runs.add(java(project, arguments));
  }

  void awaitReady() {
    Program run = current();
    until(
        name() + " is ready; see " + run.log(),
        Duration.ofMinutes(3),
        () -> !run.process().isAlive() || web().get("/ready").status() == 200);
    assertThat(run.process().isAlive()).as(run.printed()).isTrue();
    isStarting = false;
  }

  boolean reportsMetric(String regex) {
    return web().get("/metrics").text().lines().anyMatch(line -> line.matches(regex));
  }

  /** Sends SIGTERM, and waits until the process has ended. */
  void terminate() {
    current().process().destroy();
    assertThat(current().output(ENDED_BY_SIGTERM))
        .doesNotContain(
            "Failure in stopping", "Timed out waiting for Vert.x", "has not stopped in time");
  }

  void freeze() {
    Signals.send(current().process(), "STOP");
  }

  void thaw() {
    Signals.send(current().process(), "CONT");
  }

  void kill() {
    current().close();
  }

  /** Returns what all of the instance's processes have logged. */
  List<String> log() {
    return runs.stream().flatMap(run -> run.printed().lines()).toList();
  }

  /** Returns the keys of all orders and payments that the instance's web server has accepted. */
  List<String> acceptedWrites() {
    return runs.stream()
        .flatMap(run -> ACCEPTED_WRITE.matcher(run.printed()).results())
        .map(write -> write.group(1))
        .toList();
  }

  private Program current() {
    return runs.get(runs.size() - 1);
  }

  @Override
  public void close() {
    runs.forEach(Program::close);
  }
}
