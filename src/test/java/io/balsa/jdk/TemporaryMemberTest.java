package io.balsa.jdk;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.balsa.examples.Tally;
import io.balsa.kit.Await;
import io.balsa.kit.LogLines;
import io.balsa.kit.Ports;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests members without fixed ports, and the calls that administer members. */
class TemporaryMemberTest {
  private static final String ANY_PORT = "http://127.0.0.1:0";
  private static final Duration HOUR = Duration.ofHours(1);

  @TempDir private Path directory;

  @Test
  void eachIsEmptyOpensNoPortAndLeavesNoFile() {
    Path data;
    try (BalsaMember one = BalsaMember.startTemporary();
        BalsaMember other =
            BalsaMember.startTemporary(new MemberSettings().addMachine(new Tally()))) {
      one.put("k", "v");
      data = Path.of(new JsonObject(one.status().toString()).getString("dataDir"));

      assertThat(data).isDirectory();
      assertThat(other.get("k")).isEmpty();
      assertThat(other.machine(Tally.TYPE).submit(2L)).isEqualTo(2);
      assertThat(one.clientPorts()).isEmpty();
      assertThat(one.status().warnings()).isEmpty();
      assertThat(one.status().failuresTolerated()).hasValue(0);
      assertThat(one.members().list())
          .singleElement()
          .satisfies(self -> assertThat(self.peerUrls()).isEmpty());
    }
    assertThat(data).doesNotExist();
  }

  @Test
  void closesWithoutWaitingForALeaderThatHasNotResigned() throws InterruptedException {
    try (LogLines log = LogLines.warningsOf("io.balsa.client.scope")) {
      BalsaMember balsa = BalsaMember.startTemporary();
      Leadership leader = balsa.election("e", Duration.ofHours(1)).campaign("me");

      CompletableFuture<Void> closed = balsa.closeAsync().toCompletableFuture();

      // A store that waited for this leader would give up after 30 s.
      Await.until("it has closed", Duration.ofSeconds(25), closed::isDone);
      assertThat(leader.isHeld()).isFalse();
      assertThat(log.find("WARN")).isEmpty();
    }
  }

  @Test
  void theCloseOfASessionWaitsForItsHolderAndThenPassesTheLockOn() {
    try (BalsaMember balsa = BalsaMember.startTemporary()) {
      BalsaStore session = balsa.exactlyOnce(HOUR);
      Hold hold = Stores.done(session.lock("report", HOUR).lockAsync());
      CompletableFuture<Hold> next = balsa.lock("report").lockAsync().toCompletableFuture();

      CompletableFuture<Void> closed = session.closeAsync().toCompletableFuture();

      Stores.done(hold.lost());
      Await.never("an early end", Duration.ofMillis(150), () -> closed.isDone() || next.isDone());
      hold.close();
      Stores.done(closed);
      assertThat(Stores.done(next).fencingToken()).isGreaterThan(hold.fencingToken());
    }
  }

  @Test
  void closesWithoutWaitingForTheHolderOfASession() {
    BalsaMember balsa = BalsaMember.startTemporary();
    Hold hold = Stores.done(balsa.exactlyOnce(HOUR).lock("report", HOUR).lockAsync());

    CompletableFuture<Void> closed = balsa.closeAsync().toCompletableFuture();

    Await.until("it has closed", Duration.ofSeconds(25), closed::isDone);
    assertThat(hold.isHeld()).isFalse();
  }

  @Test
  void aClosedSessionRefusesAnObserverOfAnElection() {
    try (BalsaMember balsa = BalsaMember.startTemporary()) {
      BalsaStore session = balsa.exactlyOnce(HOUR);
      Election election = session.election("e");
      session.close();

      assertThatThrownBy(() -> election.observe(_ -> {}))
          .isInstanceOfSatisfying(
              RefusedException.class, e -> assertThat(e.kind()).isEqualTo("client-closed"));
    }
  }

  @Test
  void refusesADataDirectory() {
    assertThatThrownBy(() -> BalsaMember.startTemporary(new MemberSettings().dataDir(directory)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("dataDir: found '" + directory + "', but a temporary member has its own");
    assertThat(directory).exists();
  }

  @Test
  void advertisesThePortsThatItChoseAlsoAfterARestart() {
    for (int run = 1; run <= 2; run++) {
      try (BalsaMember member = BalsaMember.start(onAnyPorts("n1"));
          BalsaStore remote = BalsaStore.connect(Stores.url(member))) {
        assertThat(remote.counter("runs").increment()).isEqualTo(run);
        until(() -> remote.members().list().get(0).clientUrls().contains(Stores.url(member)));
        assertThat(remote.members().list().get(0).peerUrls())
            .singleElement()
            .matches(url -> !url.endsWith(":0"));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "listenPeerUrls, http://127.0.0.1:0, initialCluster, n1=http://127.0.0.1:2380",
    "listenPeerUrls, none, initialAdvertisePeerUrls, http://127.0.0.1:2380",
    "listenClientUrls, http://127.0.0.1:0, advertiseClientUrls, http://127.0.0.1:2379",
    "listenClientUrls, http://127.0.0.1:0, founders, n1",
    "listenClientUrls, none, advertiseClientUrls, http://127.0.0.1:2379"
  })
  void aMemberThatOthersMustFindNeedsFixedPorts(
      String name, String url, String other, String value) {
    MemberSettings settings =
        Stores.settings(directory).name("n1").set(name, url).set(other, value);

    assertThatThrownBy(() -> BalsaMember.start(settings))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(name, url, "must have a fixed port, because " + other + " is set");
  }

  @Test
  void aClusterGrowsAndShrinksThroughItsMembers() {
    String peerUrl = Ports.freeUrl();
    MemberSettings second =
        Stores.settings(directory.resolve("n2")).name("n2").listenPeerUrl(peerUrl);
    try (BalsaMember first = BalsaMember.start(onAnyPorts("n1"))) {
      Members members = first.members();
      until("it has published its port", () -> !members.list().get(0).clientUrls().isEmpty());
      members.addLearner("n2", Ports.freeUrl());
      assertThat(members.updatePeerUrl("n2", peerUrl))
          .filteredOn(ClusterMember::isLearner)
          .flatMap(ClusterMember::peerUrls)
          .containsExactly(peerUrl);
      String founder = member(members, "n1").peerUrls().get(0);
      second
          .initialCluster("n1=" + founder + ",n2=" + peerUrl)
          .set("initial-cluster-state", "existing");

      try (BalsaMember joiner = BalsaMember.start(second)) {
        until("it is promoted", () -> succeeds(() -> members.promote("n2")));
        until("it leads", () -> succeeds(() -> members.moveLeader("n2")));
        assertThat(member(joiner.members(), "n2").isLeader()).isTrue();
        until("the founder is removed", () -> succeeds(() -> joiner.members().remove("n1")));

        Stores.done(first.ended());
        assertThatThrownBy(() -> joiner.members().remove("n9"))
            .isInstanceOfSatisfying(
                RefusedException.class, e -> assertThat(e.kind()).isEqualTo("member-not-found"));
      }
    }
  }

  @Test
  void aMemberOfSeveralNeedsItsPeerPort() {
    try (BalsaMember member = BalsaMember.start(onAnyPorts("n1"))) {
      member.members().addLearner("n2", Ports.freeUrl());
    }

    assertThatThrownBy(() -> BalsaMember.start(onAnyPorts("n1").listenPeerUrl("none")).close())
        .hasMessageContainingAll("members were added", "listenPeerUrls must not be none");
  }

  @Test
  void theConstructorForProxiesStartsNothing() {
    try (BalsaMember proxy = new BalsaMember() {}) {
      FencedLock lock = proxy.lock("job");

      assertThatThrownBy(lock::lock)
          .hasMessage("the client is closed: it was never started, as in a training run");
      assertThat(proxy.clientPorts()).isEmpty();
    }
  }

  private MemberSettings onAnyPorts(String name) {
    return Stores.settings(directory.resolve(name))
        .name(name)
        .listenClientUrls(ANY_PORT)
        .listenPeerUrl(ANY_PORT);
  }

  private static ClusterMember member(Members members, String name) {
    return members.list().stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /** Tries a membership change, which is refused while the previous change is still settling. */
  private static boolean succeeds(Runnable change) {
    try {
      change.run();
      return true;
    } catch (RefusedException e) {
      return false;
    }
  }
}
