package io.balsa.cluster.membership;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Alarms;
import io.balsa.cluster.Answer;
import io.balsa.cluster.BalsaJar;
import io.balsa.cluster.MemberStatus;
import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.cluster.artifacts.Release;
import io.balsa.cluster.upgrade.RecordedCluster;
import io.balsa.kit.Await;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Output;
import io.balsa.kit.Ports;
import io.balsa.kit.Seed;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Members that nobody gave a list of addresses. How often the test of new members forms a cluster
 * is {@code -Dhazelcast.repeat=20}, once by default.
 */
@Tag("slow")
class HazelcastTest {
  // Hazelcast and three JVMs start on two cores.
  private static final Duration LIMIT = Duration.ofSeconds(150);
  private static final Duration LATE = Duration.ofSeconds(3);
  private static final List<String> FOUNDERS = List.of("n1", "n2", "n3");

  @RegisterExtension final Servers servers = new Servers();
  @TempVertx private Vertx vertx;

  /** The Hazelcast side of some members: a port for each name. */
  private static final class Hazelcast {
    private final Map<String, Integer> ports = new TreeMap<>();
    private String token = "test-" + Ports.free();

    int port(String key) {
      return ports.computeIfAbsent(key, none -> Ports.free());
    }

    List<String> flags(String key, String members) {
      return List.of(
          "--discovery",
          "hazelcast",
          "--founders",
          String.join(",", FOUNDERS),
          "--initial-cluster-token",
          token,
          "--hazelcast-interface",
          "127.0.0.1",
          "--hazelcast-port",
          String.valueOf(port(key)),
          "--hazelcast-members",
          members);
    }

    /** Those that the others join by. */
    String seeds(List<String> keys) {
      return keys.stream().map(key -> "127.0.0.1:" + port(key)).collect(Collectors.joining(","));
    }
  }

  @Test
  void formsOneClusterThatGoesOnWithMovedAndNewMembers() {
    Random random = Seed.random(HazelcastTest.class);
    int repeat = Integer.getInteger("hazelcast.repeat", 1);
    for (int i = 1; i < repeat; i++) {
      List<ServerProcess> members = form(new Hazelcast(), random, "run" + i);
      members.forEach(ServerProcess::close);
      System.out.printf("HazelcastTest: formed %d of %d%n", i, repeat);
    }
    Hazelcast hazelcast = new Hazelcast();
    List<ServerProcess> members = form(hazelcast, random, "run" + repeat);
    String id = clusterId(members.get(0));
    moves(members);

    ServerProcess fourth = member("n4", hazelcast, "n4", "last");
    fourth.start();
    fourth.awaitReady(LIMIT);
    members.add(fourth);
    for (ServerProcess member : members) {
      until(
          "all are voters for " + member,
          LIMIT,
          () -> members(member).contains("n4 voter " + fourth.peerUrl()));
      assertThat(clusterId(member)).isEqualTo(id);
      assertThat(members(member)).hasSize(4);
      assertNoAlarms(member);
      assertThat(member.terminate()).as(member.logTail()).isZero();
    }
  }

  @Test
  @Tag("upgrade")
  void growsAfterARollingUpgrade() {
    Path jar = Release.newest().jar();
    Hazelcast hazelcast = new Hazelcast();
    List<ServerProcess> members =
        FOUNDERS.stream().map(name -> member(name, hazelcast, name, "run")).toList();
    members.forEach(member -> member.start(jar));
    members.forEach(member -> member.awaitReady(LIMIT));
    assertThat(members.get(0).endpoint().put("greeting", "hello").status()).isEqualTo(200);

    for (ServerProcess member : members) {
      member.terminate();
      member.start();
      member.awaitReady(LIMIT);
      System.out.printf("HazelcastTest: %s upgraded, warnings: %s%n", member, warnings(member));
    }
    ServerProcess fourth = member("n4", hazelcast, "n4", "run");
    fourth.start();
    fourth.awaitReady(LIMIT);

    assertThat(fourth.endpoint().get("/v1/kv/greeting").text()).isEqualTo("hello");
    for (ServerProcess member : members) {
      until(
          "n4 is a voter for " + member,
          LIMIT,
          () -> members(member).contains("n4 voter " + fourth.peerUrl()));
      until(member + " has discovery", LIMIT, () -> !warnings(member).contains("no-discovery"));
      assertThat(member.logText()).doesNotContain("Failed to handle member");
    }
  }

  @Test
  @Tag("upgrade")
  void growsAfterARestartOnTheDataOfTheFirstRelease() throws IOException {
    RecordedCluster recorded = RecordedCluster.unpack("0.1.0-hazelcast", servers.directory());
    Hazelcast hazelcast = new Hazelcast();
    hazelcast.token = "recorded";
    List<ServerProcess> members =
        FOUNDERS.stream().map(name -> member(name, hazelcast, name, "run")).toList();
    recorded.moveTo(members);
    members.forEach(ServerProcess::start);
    members.forEach(member -> member.awaitReady(LIMIT));

    ServerProcess fourth = member("n4", hazelcast, "n4", "run");
    fourth.start();
    fourth.awaitReady(LIMIT);

    recorded.assertServedBy(fourth.endpoint());
  }

  /** Five members leave two learners to compete for the vacancy. The long form has nine. */
  @Test
  void withALimitThreeVoteAndARemovedVoterIsReplaced() {
    Hazelcast hazelcast = new Hazelcast();
    List<ServerProcess> members = new ArrayList<>();
    for (int i = 1; i <= Integer.getInteger("hazelcast.limited", 5); i++) {
      members.add(limitedMember("n" + i, hazelcast, 3));
    }
    for (int first = 0; first < members.size(); first += 3) { // Two cores start no more at once.
      List<ServerProcess> batch = members.subList(first, Math.min(first + 3, members.size()));
      batch.forEach(ServerProcess::start);
      batch.forEach(member -> member.awaitReady(LIMIT));
    }
    allServeWithThreeVoters(members);
    ServerProcess learner = members.get(members.size() - 1);
    assertThat(voters(learner)).isEqualTo(FOUNDERS);
    until("status finds nothing wrong", LIMIT, () -> succeeds("status", learner));
    until("doctor finds nothing wrong", LIMIT, () -> succeeds("doctor", learner));

    members.remove(1).kill();
    Await.never("a voter that is down is replaced", LATE, () -> !voters(learner).equals(FOUNDERS));
    until(
        "n2 is removed",
        LIMIT,
        () -> List.of(200, 404).contains(learner.endpoint().delete("/v1/members/n2").status()));

    until(
        "n2 is replaced",
        LIMIT,
        () -> voters(learner).size() >= 3 && !voters(learner).contains("n2"));
    allServeWithThreeVoters(members);
    assertThat(voters(learner)).contains("n1", "n3");
    assertThat(members)
        .filteredOn(member -> member.logText().contains("promoted to voter"))
        .hasSize(1);
  }

  private boolean succeeds(String command, ServerProcess asked) {
    Output output =
        BalsaJar.run(
            servers.directory(),
            List.of(command, "--endpoints", asked.endpoint().base().toString()));
    System.out.print(output.out());
    return output.exitCode() == 0;
  }

  private ServerProcess limitedMember(String name, Hazelcast hazelcast, int votersMax) {
    ServerProcess member =
        new ServerProcess(
            name,
            servers.directory().resolve(name),
            List.of("-Xmx160m"),
            List.of("--max-voters", String.valueOf(votersMax)));
    member.setDiscovery(hazelcast.flags(name, hazelcast.seeds(FOUNDERS)));
    return servers.closeLater(member);
  }

  private static void allServeWithThreeVoters(List<ServerProcess> members) {
    for (ServerProcess member : members) {
      // So many JVMs on two cores may cause an election.
      until(
          member + " writes",
          LIMIT,
          () -> member.endpoint().put("last", member.name()).status() == 200);
      until(
          member + " reads",
          LIMIT,
          () -> member.endpoint().get("/v1/kv/last").text().equals(member.name()));
      assertThat(voters(member)).as("voters at %s", member).hasSize(3);
      member.awaitReady();
    }
  }

  private static List<String> voters(ServerProcess process) {
    return members(process).stream()
        .filter(member -> member.contains(" voter "))
        .map(member -> member.substring(0, member.indexOf(' ')))
        .toList();
  }

  private static String warnings(ServerProcess member) {
    return member.endpoint().get("/v1/status").json().getJsonArray("warnings").encode();
  }

  /** The last one comes back with its data at another address. */
  private static void moves(List<ServerProcess> members) {
    assertThat(members.get(0).endpoint().put("greeting", "hello").status()).isEqualTo(200);
    ServerProcess moved = members.get(2);
    moved.kill();
    moved.move();
    moved.start();
    moved.awaitReady(LIMIT);
    until(
        "the log tells where n3 is now",
        LIMIT,
        () -> members(members.get(0)).contains("n3 voter " + moved.peerUrl()));
    assertThat(moved.endpoint().get("/v1/kv/greeting").text()).isEqualTo("hello");
  }

  /**
   * In any order, the last one late; nobody serves before all are there. One member is stopped
   * while it waits, and is the same when it comes back.
   */
  private List<ServerProcess> form(Hazelcast hazelcast, Random random, String run) {
    List<ServerProcess> members = new ArrayList<>();
    for (String name : FOUNDERS) {
      members.add(member(name, hazelcast, name, run));
    }
    List<ServerProcess> order = new ArrayList<>(members);
    Collections.shuffle(order, random);
    order.get(0).start();
    order.get(1).start();
    for (ServerProcess early : order.subList(0, 2)) {
      until(early + " waits", LIMIT, () -> early.logText().contains("waiting to join"));
    }
    Await.never(
        "a member serves without " + order.get(2),
        LATE,
        () -> order.get(0).status().isPresent() || order.get(1).status().isPresent());
    assertThat(order.get(1).terminate()).as(order.get(1).logTail()).isZero();
    order.get(2).start();
    order.get(1).start();
    members.forEach(member -> member.awaitReady(LIMIT));
    until(
        "all list the same",
        LIMIT,
        () ->
            members.stream().map(HazelcastTest::members).distinct().count() == 1
                && members.stream()
                    .allMatch(
                        each ->
                            members(members.get(0)).contains(each + " voter " + each.peerUrl())));
    assertThat(members.stream().map(HazelcastTest::clusterId).distinct()).hasSize(1);
    return members;
  }

  @Test
  void ofFoundersThatAreStartedTwiceAtMostOneEachEnters() {
    Hazelcast hazelcast = new Hazelcast();
    String seeds = hazelcast.seeds(List.of("n1", "n2", "n3"));
    List<ServerProcess> all = new ArrayList<>();
    for (String key : List.of("n1", "n2", "n3", "n1-again", "n2-again")) {
      ServerProcess process =
          servers.closeLater(
              new ServerProcess(
                  key.substring(0, 2), servers.directory().resolve(key), List.of(), List.of()));
      process.setDiscovery(hazelcast.flags(key, seeds));
      all.add(process);
    }
    all.forEach(ServerProcess::start);

    // Until those that lose have ended, and for a while after.
    until(
        "of two under one name at least one ends",
        LIMIT,
        () ->
            all.stream()
                    .filter(ServerProcess::isRunning)
                    .map(ServerProcess::name)
                    .distinct()
                    .count()
                == all.stream().filter(ServerProcess::isRunning).count());
    Await.never("a second cluster", Duration.ofSeconds(10), () -> clusters(all) > 1);
    // Both under one name may be refused. Then only the founders that had their grant enter.
    until(
        "all founders are ready, or both under one name have ended",
        LIMIT,
        () -> {
          List<ServerProcess> running = all.stream().filter(ServerProcess::isRunning).toList();
          return running.size() < FOUNDERS.size()
              || running.stream().allMatch(each -> each.endpoint().get("/readyz").status() == 200);
        });
    System.out.printf(
        "HazelcastTest: %s run%n", all.stream().filter(ServerProcess::isRunning).toList());

    for (ServerProcess process : all) {
      if (!process.isRunning()) {
        assertThat(process.name()).as(process.logTail()).isIn("n1", "n2");
        assertThat(process.awaitExit()).as(process.logTail()).isEqualTo(1);
        assertThat(process.logTail().lines().reduce((first, second) -> second).orElse(""))
            .startsWith("balsa: data directory ")
            .contains("is empty, and " + process + " must not join: ")
            // By the other under its name, by a founder, or by the cluster that was founded.
            .containsAnyOf("another process ", "has been running before");
        assertThat(process.dataDirectory().resolve("member")).doesNotExist();
      }
    }
  }

  /** Sets of processes that hold a majority of the founders' names, each with a leader. */
  private static long clusters(List<ServerProcess> processes) {
    return processes.stream()
        .filter(process -> process.status().map(MemberStatus::isLeader).orElse(false))
        .count();
  }

  @Test
  void servesWithoutHazelcastAndIsTheSameAfterIt() throws IOException {
    Hazelcast hazelcast = new Hazelcast();
    List<FaultyProxy> proxies = new ArrayList<>();
    List<ServerProcess> members = new ArrayList<>();
    String seeds =
        FOUNDERS.stream()
            .map(name -> "127.0.0.1:" + hazelcast.port(name + "-proxy"))
            .collect(Collectors.joining(","));
    for (String name : FOUNDERS) {
      int proxy = hazelcast.port(name + "-proxy");
      proxies.add(FaultyProxy.start(vertx, proxy, hazelcast.port(name)));
      Path directory = Files.createDirectories(servers.directory().resolve(name));
      Path yaml = directory.resolve("hazelcast.yaml");
      Files.writeString(
          yaml, "hazelcast:\n  network:\n    public-address: 127.0.0.1:" + proxy + "\n");
      List<String> flags = new ArrayList<>(hazelcast.flags(name, seeds));
      flags.addAll(List.of("--hazelcast-config", yaml.toString()));
      ServerProcess member =
          servers.closeLater(new ServerProcess(name, directory, List.of(), List.of()));
      member.setDiscovery(flags);
      members.add(member);
    }
    members.forEach(ServerProcess::start);
    members.forEach(member -> member.awaitReady(LIMIT));
    until(
        "all are known",
        LIMIT,
        () ->
            members.stream().allMatch(each -> members(each).toString().contains("n3 voter http")));
    Set<String> before = members(members.get(0));
    String id = clusterId(members.get(0));
    assertThat(proxies.stream().mapToInt(FaultyProxy::ends).sum()).isPositive();

    proxies.forEach(FaultyProxy::hangUp);
    Await.never(
        "a write or read fails without Hazelcast",
        Duration.ofSeconds(20),
        () ->
            members.stream()
                .anyMatch(
                    member ->
                        member.endpoint().put("key", "value").status() != 200
                            || member.endpoint().get("/v1/kv/key").status() != 200));
    assertThat(proxies.stream().mapToInt(FaultyProxy::ends).sum()).isZero();
    // One that was down meanwhile finds the others by what it knew.
    members.get(1).kill();
    members.get(1).start();
    members.get(1).awaitReady(LIMIT);
    assertThat(members.get(1).endpoint().get("/v1/kv/key").text()).isEqualTo("value");

    proxies.forEach(FaultyProxy::heal);
    until(
        "Hazelcast connects again",
        LIMIT,
        () -> proxies.stream().mapToInt(FaultyProxy::ends).sum() > 0);
    Await.never(
        "anything changes",
        Duration.ofSeconds(15),
        () -> members.stream().anyMatch(member -> !members(member).equals(before)));
    ServerProcess fourth =
        servers.closeLater(
            new ServerProcess("n4", servers.directory().resolve("n4"), List.of(), List.of()));
    fourth.setDiscovery(hazelcast.flags("n4", seeds));
    fourth.start();
    fourth.awaitReady(LIMIT);
    members.add(fourth);
    for (ServerProcess member : members) {
      assertThat(clusterId(member)).isEqualTo(id);
      assertThat(member.endpoint().put("after", "value").status()).isEqualTo(200);
      assertNoAlarms(member);
    }
  }

  private ServerProcess member(String name, Hazelcast hazelcast, String key, String run) {
    ServerProcess process =
        servers.closeLater(
            new ServerProcess(
                name, servers.directory().resolve(run).resolve(key), List.of(), List.of()));
    process.setDiscovery(hazelcast.flags(key, hazelcast.seeds(FOUNDERS)));
    return process;
  }

  /** Each as {@code name voter|learner url}. */
  private static Set<String> members(ServerProcess process) {
    Answer answer = process.endpoint().get("/v1/members");
    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
    Set<String> members = new TreeSet<>();
    for (Object element : answer.json().getJsonArray("members")) {
      JsonObject member = (JsonObject) element;
      members.add(
          member.getString("name")
              + (member.getBoolean("learner") ? " learner " : " voter ")
              + String.join(
                  ",", member.getJsonArray("peerUrls").stream().map(String::valueOf).toList()));
    }
    return members;
  }

  /**
   * But for event loops held up: Hazelcast starts in several JVMs here while others serve, and
   * other tests look for that.
   */
  private static void assertNoAlarms(ServerProcess process) {
    assertThat(process.alarms()).as("log of %s", process).allMatch(Alarms::isBlockedLoop);
  }

  private static String clusterId(ServerProcess process) {
    return process.endpoint().get("/v1/members").json().getString("clusterId");
  }
}
