package io.balsa.cluster.platforms;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.BalsaJar;
import io.balsa.cluster.ClientPort;
import io.balsa.cluster.Servers;
import io.balsa.cluster.Signals;
import io.balsa.kit.Output;
import io.balsa.kit.Ports;
import io.balsa.kit.Subprocess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Members that {@code target/balsa} starts, as a service manager would. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs the /proc of Linux")
@Tag("packaged")
@Tag("extended")
class LaunchedMemberTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String ACCENTED = "\"$(printf 'my donn\\303\\251es')\"";

  @RegisterExtension final Servers servers = new Servers();

  private final ClientPort port = ClientPort.ofPort(Ports.free());
  private Process member;

  @AfterEach
  void kill() {
    if (member != null) {
      member.descendants().forEach(ProcessHandle::destroyForcibly);
      member.destroyForcibly();
    }
  }

  /** The script has the launcher as {@code $0}. Nobody reads its outputs. */
  private void start(String javaOptions, String script) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-c", script, BalsaJar.jar().resolveSibling("balsa").toString())
            .directory(Files.createDirectories(servers.directory()).toFile());
    Map<String, String> environment = builder.environment();
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("JAVA_OPTS", String.join(" ", BalsaJar.JVM_OPTIONS) + " " + javaOptions);
    environment.put("BALSA_LISTEN_CLIENT_URLS", port.base().toString());
    environment.put("BALSA_LISTEN_PEER_URLS", Ports.freeUrl());
    member = builder.start();
    until("the member serves", LIMIT, () -> port.get("/readyz").status() == 200);
  }

  private void stop() {
    Signals.send(member, "TERM");
    assertThat(Signals.awaitExit(member, LIMIT)).isZero();
  }

  @Test
  void servesAsJavaWithJmxAndWithoutALocale() throws IOException {
    int jmx = Ports.free();
    String options = "";
    for (String setting :
        List.of("host=127.0.0.1", "port=" + jmx, "authenticate=false", "ssl=false")) {
      options += " -Dcom.sun.management.jmxremote." + setting;
    }

    start(options, "LC_ALL=C exec \"$0\" server --data-dir " + ACCENTED + " > output.log 2>&1");

    new Socket(InetAddress.getLoopbackAddress(), jmx).close();
    Path process = Path.of("/proc", Long.toString(member.pid()));
    assertThat(process.resolve("comm")).hasContent("java");
    assertThat(process.resolve("maps")).content().contains("classes.jsa").doesNotContain("epoll");
    String directory = servers.directory().toString();
    assertThat(Subprocess.run("sh", "-c", "cd \"$0\" && ls " + ACCENTED, directory).out())
        .contains("member");
    stop();
    List<String> lines = Files.readAllLines(servers.directory().resolve("output.log"));
    assertThat(lines.getFirst()).contains("starting without", "balsa-members.aot", "JMX");
    assertThat(lines.subList(1, lines.size()))
        .allMatch(line -> line.matches("\\d{4}-\\d\\d-.*"))
        .last()
        .asString()
        .endsWith("stopped");
  }

  @Test
  void servesAndStopsWhileItsLogIsAFullPipe() throws IOException {
    start("", "head -c 2000000 /dev/zero >&2 & exec \"$0\" server");

    String learner = "{\"name\":\"n2\",\"peerUrls\":[\"http://127.0.0.1:%d\"],\"learner\":true}";
    assertThat(port.post("/v1/members", learner.formatted(Ports.free())).status())
        .isBetween(200, 201);
    assertThat(port.put("greeting", "hello").status()).isEqualTo(200);
    stop();
  }

  @Test
  void theTarballHasTheLauncherBesideTheJar() {
    String name = "balsa-" + System.getProperty("balsa.version");

    Output listed =
        Subprocess.run("tar", "tvzf", BalsaJar.jar().resolveSibling(name + ".tar.gz").toString());

    assertThat(listed.out())
        .containsPattern("(?m)^-rwxr-xr-x .* " + name + "/balsa$")
        .contains(name + "/balsa.jar\n", name + "/balsa.cmd\n", name + "/LICENSE\n");
  }
}
