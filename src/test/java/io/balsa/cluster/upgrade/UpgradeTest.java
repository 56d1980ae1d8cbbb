package io.balsa.cluster.upgrade;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Answer;
import io.balsa.cluster.ClientPort;
import io.balsa.cluster.MemberStatus;
import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.cluster.TestCluster;
import io.balsa.cluster.artifacts.Release;
import io.balsa.engine.ClusterVersion;
import io.balsa.kit.Seed;
import io.balsa.parity.JsonProgram;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three members of the last release are upgraded one after the other under random calls. */
@Tag("slow")
@Tag("upgrade")
class UpgradeTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int ROUNDS = Integer.getInteger("upgrade.rounds", 2);
  private static final int CALLS = 60;

  @RegisterExtension final Servers servers = new Servers();

  private final Random random = Seed.random(getClass());
  private final JsonProgram program = new JsonProgram(random.nextLong());
  private TestCluster cluster;
  private String session;
  private int sequence;
  private int repeated;

  @Test
  void hashesAgreeAtEachStepAndTheVersionRisesWithTheLast() {
    Release release = Release.newest();
    Path jar = release.jar();
    cluster = servers.closeLater(TestCluster.prepare(3, servers.directory(), List.of(), List.of()));
    List<ServerProcess> members = cluster.members();
    members.forEach(member -> member.start(jar));
    members.forEach(ServerProcess::awaitReady);
    until(
        "the version has risen",
        LIMIT,
        () -> clusterVersion(members.get(0)) == release.clusterVersion());
    session =
        members
            .get(0)
            .endpoint()
            .post("/v1/leases", "{\"ttlSeconds\":3600}")
            .json()
            .getString("id");
    callAndCompare("none upgraded");

    for (int i = 0; i < members.size(); i++) {
      restartUnderCalls(members.get(i));
      if (i < members.size() - 1) {
        callAndCompare(members.get(i) + " upgraded");
        // Only a leader raises the version, so a new one must have had the chance.
        lead(members.get(i));
        callAndCompare(members.get(i) + " leads");
        assertThat(members.subList(0, i + 1))
            .extracting(UpgradeTest::clusterVersion)
            .containsOnly(release.clusterVersion());
        rollBackAndForth(members.get(i), jar);
      }
    }
    until(
        "the cluster version is the latest",
        LIMIT,
        () -> members.stream().allMatch(member -> clusterVersion(member) == ClusterVersion.LATEST));
    callAndCompare("all upgraded");
    restartUnderCalls(members.get(0));
    callAndCompare("one restarted");

    assertThat(repeated).as("writes that were answered twice").isGreaterThan(50);
    members.forEach(member -> assertThat(member.alarms()).as("log of %s", member).isEmpty());
  }

  @Test
  void foundersOfBothReleasesBeginAtTheOlderVersion() {
    Path jar = Release.newest().jar();
    // The founders wait three election timeouts for each other.
    List<String> options = List.of("--election-timeout=5000");
    cluster = servers.closeLater(TestCluster.prepare(3, servers.directory(), List.of(), options));
    ServerProcess old = cluster.members().get(0);
    old.start(jar);
    cluster.start();
    old.awaitReady();
    assertThat(old.endpoint().put("k", "v").isApplied()).isTrue();
    cluster.awaitAgreement();

    assertThat(cluster.members())
        .extracting(UpgradeTest::clusterVersion)
        .containsOnly(Release.newest().clusterVersion());
  }

  @Test
  void aLateFounderOfTheLastReleaseJoinsOnlyIfItSupportsTheClusterVersion() {
    Release release = Release.newest();
    Path jar = release.jar();
    cluster = servers.closeLater(TestCluster.prepare(3, servers.directory(), List.of(), List.of()));
    List<ServerProcess> early = cluster.members().subList(0, 2);
    early.forEach(ServerProcess::start);
    early.forEach(ServerProcess::awaitReady);
    assertThat(early).extracting(UpgradeTest::clusterVersion).containsOnly(ClusterVersion.LATEST);

    ServerProcess late = cluster.members().get(2);
    late.start(jar);
    if (release.clusterVersion() < ClusterVersion.LATEST) {
      until("it logs the refusal", LIMIT, () -> late.logText().contains("release too old"));
      late.terminate();
      late.start();
    }

    late.awaitReady();
    assertThat(late.endpoint().put("k", "v").isApplied()).isTrue();
    cluster.awaitAgreement();
    assertThat(clusterVersion(late)).isEqualTo(ClusterVersion.LATEST);
  }

  private void restartUnderCalls(ServerProcess member) {
    AtomicBoolean isBack = new AtomicBoolean();
    CompletableFuture<Void> calls =
        CompletableFuture.runAsync(
            () -> {
              while (!isBack.get()) {
                call();
              }
            });
    try {
      member.terminate();
      member.start();
      member.awaitReady();
    } finally {
      isBack.set(true);
    }
    calls.join();
  }

  private void rollBackAndForth(ServerProcess member, Path released) {
    member.terminate();
    member.start(released);
    member.awaitReady();
    callAndCompare(member + " rolled back");
    restartUnderCalls(member);
  }

  private void lead(ServerProcess member) {
    String body = JsonObject.of("member", member.name()).encode();
    until(
        member + " leads",
        LIMIT,
        () -> cluster.leader() == member || member.endpoint().post("/v1/leader", body).isApplied());
  }

  private void callAndCompare(String step) {
    MemberStatus agreed = cluster.awaitAgreement();
    for (int round = 0; round < ROUNDS; round++) {
      String before = agreed.stateHash();
      for (int i = 0; i < CALLS; i++) {
        call();
      }
      agreed = cluster.awaitAgreement();
      assertThat(agreed.stateHash()).isNotEqualTo(before);
    }
    System.out.printf(
        "UpgradeTest: %s: revision %d, hash %s%n", step, agreed.revision(), agreed.stateHash());
  }

  /** Many are refused, by design of the program or because their member is away. */
  private void call() {
    if (random.nextInt(8) == 0) {
      writeTwice();
      return;
    }
    JsonProgram.Post post = program.next();
    Answer answer = anyMember().post(post.path(), post.json());
    JsonObject header = answer.isApplied() ? answer.json().getJsonObject("header") : null;
    if (header != null) {
      program.learn(Long.parseLong(header.getString("revision")));
    }
  }

  /** A transaction with an idempotency key has one answer, whichever release gives it. */
  private void writeTwice() {
    byte[] body =
        """
        {"compare": [{"key": "a", "target": "value", "op": ">", "value": "%d"}],
         "then": [{"get": {"prefix": "a"}}, {"put": {"key": "ab", "value": "%d"}}],
         "else": [{"delete": {"prefix": "b"}}, {"put": {"key": "a", "value": "5"}}, {"get": {"prefix": "a"}}]}
        """
            .formatted(random.nextInt(10), ++sequence)
            .getBytes(StandardCharsets.UTF_8);
    String key = "\"" + session + "-" + sequence + "\"";
    Answer first = anyMember().send("POST", "/v1/txn", body, "Idempotency-Key", key);
    Answer again = anyMember().send("POST", "/v1/txn", body, "Idempotency-Key", key);
    if (first.isApplied() && again.isApplied()) {
      assertThat(again.json()).isEqualTo(first.json());
      repeated++;
    }
  }

  private ClientPort anyMember() {
    return cluster.endpoints().get(random.nextInt(3));
  }

  private static int clusterVersion(ServerProcess member) {
    return member.endpoint().get("/v1/status").json().getInteger("clusterVersion");
  }
}
