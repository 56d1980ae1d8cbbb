package io.balsa.cluster.operations;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cli.BalsaCommand;
import io.balsa.cli.Streams;
import io.balsa.cluster.BalsaJar;
import io.balsa.cluster.Place;
import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.cluster.Signals;
import io.balsa.cluster.TestCluster;
import io.balsa.cluster.faults.Network;
import io.balsa.kit.Await;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Output;
import io.balsa.kit.Ports;
import io.balsa.kit.Subprocess;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestAuthority;
import io.balsa.kit.TestUsers;
import io.vertx.core.Vertx;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests commands through one forwarded port, as with {@code kubectl port-forward} to one pod.
 *
 * <p>Three members run in network namespaces. They advertise either loopback URLs, or addresses to
 * which this process has no route. A relay on a local port leads to n1.
 */
@Tag("slow")
@Tag("network")
class ForwardedPortTest {
  private static final String SECRET = "forward-0123456789abcdefghijklmnopqrstuvwxyz";

  @RegisterExtension final Servers servers = new Servers();
  @TempVertx private Vertx vertx;

  private final int clientPort = Ports.free();
  private final int peerPort = Ports.free();
  private List<Place> places;
  private List<String> innerAddresses;
  private List<ServerProcess> members;
  private Path secretFile;
  private List<String> access;

  @BeforeEach
  void openNetwork() throws IOException {
    Optional<Network> network = Network.open(3);
    assumeTrue(network.isPresent(), "needs root, ip, and a network namespace of its own");
    places = servers.closeLater(network.get()).places();
    innerAddresses = IntStream.range(0, 3).mapToObj(network.get()::addInnerAddress).toList();
    secretFile = Files.createDirectories(servers.directory()).resolve("secret");
    Files.writeString(secretFile, SECRET);
  }

  @Test
  void aClientPortOfMembersThatAdvertiseLoopback() {
    startWithLoopbackUrls();

    for (int localPort : List.of(Ports.free(), clientPort)) {
      access = List.of("--endpoints", forward(localPort, clientPort));
      awaitHealthy();
    }
    assertOtherCommandsWork();
    assertAdvisedCommandWorks();
    forwardPeerPort(Ports.free());
    assertAdvisedCommandWorks();
    access = List.of("--endpoints", "http://127.0.0.1:" + clientPort);

    members.get(2).pause();
    awaitDoctor(4, "warning: n3 (hangs|is down)");
    assertStatus(1, "(leader|follower)", "(unreachable|down)");

    members.get(2).kill();
    awaitOneDown();

    members.get(1).kill();
    assertThat(awaitLostMajority()).contains("member add " + String.join(" ", access) + " n2 ");
  }

  @Test
  void aClientPortWithUsersAndTls() throws Exception {
    TestAuthority authority = new TestAuthority(servers.directory(), "authority");
    authority.issue("server");
    int tlsPort = Ports.free();
    start(
        BalsaJar.jar(),
        "http://0.0.0.0:" + clientPort + ",https://0.0.0.0:" + tlsPort,
        member -> "https://" + innerAddresses.get(member) + ":" + tlsPort,
        "--cert-file=" + servers.directory().resolve("server.pem"),
        "--key-file=" + servers.directory().resolve("server.key"));
    String url = forward(Ports.free(), tlsPort).replace("http:", "https:");
    access = List.of("--endpoints", url, "--cacert", authority.file().toString());
    awaitHealthy();
    new TestUsers("http://" + places.get(0).host() + ":" + clientPort).enable();
    access = Stream.concat(access.stream(), Stream.of("--user", "root:rootpw")).toList();

    awaitHealthy();

    members.get(2).kill();
    awaitOneDown();
  }

  @Test
  void aPeerPortOfEmbeddedMembersWithoutAClientPort() throws IOException {
    List<Process> pods = List.of(startPod(0), startPod(1), startPod(2));

    for (int localPort : List.of(Ports.free(), peerPort)) {
      forwardPeerPort(localPort);
      awaitHealthy();
    }
    assertOtherCommandsWork();
    until("all members vote", () -> !run("member", "list").ok().contains("learner"));

    pods.get(2).destroyForcibly();
    awaitOneDown();

    pods.get(1).destroyForcibly();
    awaitLostMajority();
  }

  /** The members reach each other only through ports of a gateway, whose address neither has. */
  @Test
  void hazelcastBehindNatListensOnOneAddressAndFindsItsPeer() throws IOException {
    String gateway = places.get(0).host().replaceFirst("\\d+$", "254");
    Path hosts =
        Files.writeString(servers.directory().resolve("hosts"), gateway + " gateway.test\n");
    List<Integer> hazelcastPorts = List.of(Ports.free(), Ports.free());
    List<String> discovery =
        List.of(
            "--membership=managed",
            "--min-instances=2",
            "--found=always",
            "--cluster-secret-file=" + secretFile,
            "--discovery=hazelcast",
            "--hazelcast-members=gateway.test:%d,gateway.test:%d"
                .formatted(hazelcastPorts.toArray()));
    members = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      int publicPeerPort = Ports.free();
      FaultyProxy.start(vertx, gateway, publicPeerPort, places.get(i).host(), peerPort);
      FaultyProxy.start(vertx, gateway, hazelcastPorts.get(i), places.get(i).host(), 5701);
      List<String> jvm =
          List.of(
              "-Djdk.net.hosts.file=" + hosts,
              "-Dhazelcast.local.publicAddress=" + gateway + ":" + hazelcastPorts.get(i));
      Path directory = servers.directory().resolve("host" + i);
      ServerProcess member =
          servers
              .closeLater(TestCluster.prepare(List.of(places.get(i)), directory, jvm, List.of()))
              .members()
              .get(0);
      member.setDiscovery(discovery);
      member.start(
          BalsaJar.jar(),
          Map.of(
              "--listen-peer-urls", "http://0.0.0.0:" + peerPort,
              "--initial-advertise-peer-urls", "http://" + gateway + ":" + publicPeerPort));
      members.add(member);
    }

    members.forEach(ServerProcess::awaitReady);

    List<String> listListeners = new ArrayList<>(places.get(0).entrance());
    listListeners.addAll(List.of("ss", "-Hltn", "sport = :5701"));
    assertThat(Subprocess.run(listListeners.toArray(String[]::new)).ok().lines())
        .singleElement()
        .asString()
        .contains(places.get(0).host());
  }

  private void startWithLoopbackUrls() {
    start(
        BalsaJar.jar(), "http://0.0.0.0:" + clientPort, member -> "http://127.0.0.1:" + clientPort);
  }

  private void start(Path jar, String listened, IntFunction<String> advertised, String... flags) {
    List<String> options = new ArrayList<>(List.of(flags));
    options.add("--cluster-secret-file=" + secretFile);
    members =
        servers
            .closeLater(TestCluster.prepare(places, servers.directory(), List.of(), options))
            .members();
    String founders =
        IntStream.range(0, 3)
            .mapToObj(member -> members.get(member).name() + "=" + peerUrl(member))
            .collect(Collectors.joining(","));
    for (int member = 0; member < 3; member++) {
      members
          .get(member)
          .start(
              jar,
              Map.of(
                  "--listen-client-urls",
                  listened,
                  "--advertise-client-urls",
                  advertised.apply(member),
                  "--listen-peer-urls",
                  "http://0.0.0.0:" + peerPort,
                  "--initial-advertise-peer-urls",
                  peerUrl(member),
                  "--initial-cluster",
                  founders));
    }
  }

  private Process startPod(int member) throws IOException {
    String name = "n" + (member + 1);
    String seeds =
        innerAddresses.stream().map(host -> host + ":" + peerPort).collect(Collectors.joining(","));
    List<String> command = new ArrayList<>(places.get(member).entrance());
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(
        List.of(
            PodApplication.class.getName(), name, peerUrl(member), seeds, secretFile.toString()));
    Process pod =
        new ProcessBuilder(command)
            .directory(servers.directory().toFile())
            .redirectErrorStream(true)
            .redirectOutput(servers.directory().resolve(name + ".log").toFile())
            .start();
    servers.closeLater(() -> Signals.awaitExit(pod.destroyForcibly(), Await.LIMIT));
    return pod;
  }

  private String peerUrl(int member) {
    return "http://" + innerAddresses.get(member) + ":" + peerPort;
  }

  /** Forwards a local port to a port of n1, and returns the local URL. */
  private String forward(int localPort, int port) {
    return FaultyProxy.start(vertx, localPort, places.get(0).host(), port).url();
  }

  private void forwardPeerPort(int localPort) {
    forward(localPort, peerPort);
    access =
        List.of(
            "--seeds", "localhost:" + localPort, "--cluster-secret-file", secretFile.toString());
  }

  private void awaitHealthy() {
    awaitDoctor(0, "healthy: 3 members");
    assertStatus(0, "(leader|follower)", "(leader|follower)");
  }

  private void awaitOneDown() {
    assertThat(awaitDoctor(4, "warning: n3 .*is down: " + peerUrl(2)))
        .containsOnlyOnce("warning:")
        .contains("one more failure loses the quorum")
        .doesNotContain("n2");
    assertThat(assertStatus(1, "(leader|follower)", "down"))
        .contains("\nn3: down since ")
        .doesNotContain("\nn2: down");
  }

  private String awaitLostMajority() {
    String diagnosis = awaitDoctor(5, "critical: Quorum is lost: 2 of 3 voters do not respond");
    assertThat(diagnosis).contains("If they are running, they may have a quorum of their own");
    assertStatus(1, "down", "down");
    return diagnosis;
  }

  private void assertOtherCommandsWork() {
    run("put", "key", "value").ok();
    assertThat(run("get", "key").ok()).contains("value");
    assertThat(run("member", "list").ok()).contains("n1", "n2", "n3");
    assertThat(run("job", "list").ok()).startsWith("NAME");
    run("lock", "list").ok();
    run("lease", "list").ok();
    Path backup = servers.directory().resolve("backup.db");
    assertThat(run("snapshot", "save", backup.toString()).ok()).startsWith("snapshot saved");
  }

  /** Adds a member that never starts, and removes it with the command that the doctor prints. */
  private void assertAdvisedCommandWorks() {
    run("member", "add", "n4", "http://" + innerAddresses.get(0) + ":" + Ports.free()).ok();
    String advice = awaitDoctor(4, "warning: n4 is a member, but has never started");
    String command =
        advice.lines().filter(line -> line.contains("member remove")).findFirst().orElseThrow();

    execute(List.of(command.substring(command.indexOf("member remove")).split(" "))).ok();

    awaitHealthy();
  }

  private String awaitDoctor(int exitCode, String beginning) {
    Pattern expected = Pattern.compile(beginning);
    List<Output> seen = new ArrayList<>();
    try {
      until(
          "the doctor says: " + beginning,
          Await.LIMIT,
          () -> {
            seen.add(0, run("doctor"));
            return seen.get(0).exitCode() == exitCode
                && expected.matcher(seen.get(0).out()).lookingAt();
          });
    } catch (AssertionError late) {
      throw new AssertionError("the last diagnosis was " + seen.stream().findFirst(), late);
    }
    System.out.println(seen.get(0).out());
    return seen.get(0).out();
  }

  private String assertStatus(int exitCode, String roleOfN2, String roleOfN3) {
    Output status = run("status");
    System.out.println(status.out());
    assertThat(status.out())
        .containsPattern("\nn1 .* (leader|follower) ")
        .containsPattern("\nn2 .* " + roleOfN2 + " ")
        .containsPattern("\nn3 .* " + roleOfN3 + " ");
    assertThat(status.exitCode()).as(status.toString()).isEqualTo(exitCode);
    return status.out();
  }

  private Output run(String... words) {
    return execute(Stream.concat(Stream.of(words), access.stream()).toList());
  }

  private static Output execute(List<String> words) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int exitCode =
        BalsaCommand.run(
            words.toArray(String[]::new),
            Map.of(),
            new Streams(InputStream.nullInputStream(), out, err, false, false));
    return new Output(
        exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }
}
