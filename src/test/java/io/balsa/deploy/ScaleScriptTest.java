package io.balsa.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.balsa.kit.Output;
import io.balsa.kit.Subprocess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script that scales in Kubernetes, with a stand-in for kubectl and for the members. */
@Tag("extended")
class ScaleScriptTest {
  private static final int POLLS_TO_JOIN = 2;
  private static final int VOTERS_MAX = 4;
  private static final Duration TEN_SECONDS = Duration.ofSeconds(10);
  private static final String KUBECTL =
      """
      #!/usr/bin/env bash
      if [[ $1 == port-forward ]]; then
        [[ $2 == pod/balsa-0 ]] || exit 9
        echo $$ >> "${0%/*}/forwards"
        echo "Forwarding from 127.0.0.1:PORT -> 2379"
        exec sleep 60
      fi
      exec curl --silent --fail --data-binary "$*" http://127.0.0.1:PORT/kubectl
      """;

  @TempDir Path directory;
  private HttpServer server;

  // What there is, and what was done to it.
  private int replicas;
  private final TreeSet<Integer> volumes = new TreeSet<>();
  private final TreeMap<Integer, Integer> members = new TreeMap<>(); // Polls until each is listed.
  private final TreeSet<Integer> awaited = new TreeSet<>(); // Pods whose readiness was awaited.
  private int kept = -1; // A member whose removal is refused.
  private final List<String> events = new ArrayList<>();

  @BeforeEach
  void start() throws IOException {
    Subprocess.assumeInstalled("curl");
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/kubectl", exchange -> answer(exchange, 200, kubectl(body(exchange))));
    server.createContext("/v1/members", this::members);
    server.start();
    Path kubectl = directory.resolve("kubectl");
    String port = Integer.toString(server.getAddress().getPort());
    Files.writeString(kubectl, KUBECTL.replace("PORT", port));
    assertThat(kubectl.toFile().setExecutable(true)).isTrue();
  }

  @AfterEach
  void stop() {
    if (server != null) {
      server.stop(0);
    }
  }

  private static String body(HttpExchange exchange) throws IOException {
    return new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static void answer(HttpExchange exchange, int status, String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  private String kubectl(String command) {
    if (command.startsWith("get statefulset balsa ")) {
      return Integer.toString(replicas);
    }
    if (command.startsWith("get persistentvolumeclaims ")) {
      return "persistentvolumeclaim/other\n"
          + volumes.stream()
              .map(i -> "persistentvolumeclaim/data-balsa-" + i + "\n")
              .collect(Collectors.joining());
    }
    if (command.startsWith("scale statefulset balsa --replicas=")) {
      scale(number(command));
    } else if (command.startsWith("delete persistentvolumeclaim data-balsa-")) {
      int i = number(command.replace(" --ignore-not-found", ""));
      events.add("delete volume " + i);
      assertThat(replicas).isLessThanOrEqualTo(i);
      volumes.remove(i);
    } else if (command.startsWith("wait --for=condition=Ready pod/balsa-")) {
      awaited.add(number(command.replaceFirst(" --timeout.*", "")));
    } else if (!command.startsWith("wait --for=delete")) {
      events.add("unexpected: " + command);
    }
    return "";
  }

  private void scale(int wanted) {
    events.add("scale " + wanted);
    for (int i = replicas; i < wanted; i++) {
      volumes.add(i);
      members.put(i, POLLS_TO_JOIN);
    }
    replicas = wanted;
  }

  private static int number(String text) {
    return Integer.parseInt(text.replaceAll(".*\\D", ""));
  }

  private void members(HttpExchange exchange) throws IOException {
    if (exchange.getRequestMethod().equals("GET")) {
      members.replaceAll((member, polls) -> Math.max(0, polls - 1));
      String list =
          members.entrySet().stream()
              .filter(member -> member.getValue() == 0)
              .map(
                  member ->
                      "{\"id\":\"a%d\",\"name\":\"balsa-%d\",\"peerUrls\":[\"http://b\"],\"learner\":%b}"
                          .formatted(
                              member.getKey(), member.getKey(), member.getKey() >= VOTERS_MAX))
              .collect(Collectors.joining(","));
      answer(exchange, 200, "{\"clusterId\":\"c\",\"members\":[" + list + "]}");
      return;
    }
    int member = number(exchange.getRequestURI().getPath());
    if (member == kept) {
      answer(exchange, 409, "{\"detail\":\"it would cost the quorum\"}");
    } else if (members.remove(member) == null) {
      answer(exchange, 404, "{}");
    } else {
      events.add("remove " + member);
      answer(exchange, 200, "{}");
    }
  }

  private void given(int pods, int all) {
    scale(all);
    replicas = pods;
    members.replaceAll((member, polls) -> 0);
    events.clear();
  }

  private Output scaleTo(String count) {
    ProcessBuilder builder =
        new ProcessBuilder(DeployFiles.path("kubernetes/scale.sh").toString(), count)
            .redirectErrorStream(true);
    builder.environment().merge("PATH", directory.toString(), (path, own) -> own + ":" + path);
    builder.environment().put("WAIT_SECONDS", "20");
    Output ended = Subprocess.run(builder);
    assertThatNoException().isThrownBy(this::assertNothingIsLeft);
    return ended;
  }

  private void assertNothingIsLeft() throws IOException {
    Path forwards = directory.resolve("forwards");
    if (Files.exists(forwards)) {
      List<String> pids = Files.readAllLines(forwards);
      assertThat(pids).hasSize(1);
      ProcessHandle.of(Long.parseLong(pids.get(0)))
          .ifPresent(left -> assertThat(left.onExit()).succeedsWithin(TEN_SECONDS));
      Files.delete(forwards);
    }
  }

  private void scalesTo(int count) {
    Output run = scaleTo(Integer.toString(count));
    run.ok();
    assertThat(run.out())
        .endsWith(
            "balsa has %d members: set replicas: %1$d in your manifests too\n".formatted(count));
    assertThat(replicas).isEqualTo(count);
    assertThat(members).hasSize(count).allSatisfy((member, polls) -> assertThat(polls).isZero());
    assertThat(volumes).hasSize(count);
    assertThat(awaited).containsAll(members.keySet());
  }

  @Test
  void addsOneMemberAfterTheOther() {
    given(3, 3);

    scalesTo(5);

    assertThat(events).containsExactly("scale 4", "scale 5");
  }

  @Test
  void removesEachMemberBeforeItsPodAndItsVolume() {
    given(5, 5);

    scalesTo(3);

    assertThat(events)
        .containsExactly(
            "remove 4", "scale 4", "delete volume 4", "remove 3", "scale 3", "delete volume 3");
    events.clear();
    scalesTo(3);
    assertThat(events).isEmpty();
  }

  @Test
  void goesOnWhereAnErrorStoppedIt() {
    given(5, 5);
    kept = 3;

    Output stopped = scaleTo("3");

    assertThat(stopped.exitCode()).isEqualTo(1);
    assertThat(stopped.out()).contains("balsa-3 was not removed", "it would cost the quorum");
    assertThat(replicas).isEqualTo(4);
    assertThat(volumes).contains(3);
    kept = -1;
    events.clear();
    scalesTo(3);
    assertThat(events).containsExactly("remove 3", "scale 3", "delete volume 3");
  }

  @Test
  void removesMembersWhosePodsAreGoneAlready() {
    given(3, 5);

    scalesTo(3);

    assertThat(events)
        .containsExactly("remove 4", "delete volume 4", "remove 3", "delete volume 3");
  }

  @Test
  void refusesWhatIsNoNumberOfMembers() {
    given(3, 3);
    for (String wrong : List.of("0", "-1", "three", "3.5", "", "100")) {
      Output refused = scaleTo(wrong);

      assertThat(refused.exitCode()).isEqualTo(2);
      assertThat(refused.out()).startsWith("usage: scale.sh REPLICAS");
    }
    assertThat(events).isEmpty();
  }
}
