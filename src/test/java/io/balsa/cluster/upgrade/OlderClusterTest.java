package io.balsa.cluster.upgrade;

import static io.balsa.cluster.upgrade.RecordedCluster.postAsRoot;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.BalsaOptions;
import io.balsa.cluster.ClientPort;
import io.balsa.cluster.Servers;
import io.balsa.engine.ClusterVersion;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A cluster of each stored format stops all members, and starts them on this build. In each {@link
 * RecordedCluster}, n3 lacks the last entries, and the members get new ports.
 */
class OlderClusterTest {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");
  private static final String COMMANDS = "/v1/machines/meter/commands";

  @TempVertx private Vertx vertx;
  @TempDir private Path directory;
  private RecordedCluster recorded;

  @ParameterizedTest
  @Tag("slow")
  @Tag("upgrade")
  @ValueSource(strings = {"0.1.0", "0.2.0", "0.4.0"})
  void aManualClusterContinuesAtTheLatestVersion(String release) throws IOException {
    recorded = RecordedCluster.unpack(release + "-manual", directory);

    List<TestMember> members = TestMember.start(vertx, manual());

    assertContinues(members, ClusterVersion.LATEST);
  }

  @Test
  @Tag("extended")
  void loggedCommandsAreReplayedAndThenNeedNoCode() throws IOException {
    recorded = RecordedCluster.unpack("0.3.0-manual", directory);
    List<TestMember> members = TestMember.start(vertx, manual());
    assertContinues(members, ClusterVersion.LATEST);
    members.forEach(TestMember::stop);

    List<BalsaOptions> withoutCode = TestMember.cluster(3, recorded.directory(), TestMember::small);
    members = TestMember.start(vertx, withoutCode);
    assertContinues(members, ClusterVersion.LATEST);
    members.forEach(TestMember::stop);

    assertMeterContinues(TestMember.start(vertx, manual()));
  }

  @ParameterizedTest
  @Tag("slow")
  @Tag("upgrade")
  @CsvSource({"0.5.0, 5", "0.10.0, 6", "0.11.0, 7", "0.12.0, 8"})
  void aManagedClusterKeepsItsVersionUntilTheUpgradeDelayHasPassed(String release, int version)
      throws IOException {
    recorded = RecordedCluster.unpack(release + "-managed", directory);
    List<BalsaOptions> options = managed();

    List<TestMember> members = TestMember.start(vertx, options);
    assertContinues(members, version);
    members.forEach(TestMember::stop);
    options.forEach(each -> each.setUpgradeDelayMillis(0));
    members = TestMember.start(vertx, options);

    assertContinues(members, ClusterVersion.LATEST);
    assertMeterContinues(members);
  }

  @Test
  @Tag("slow")
  @Tag("upgrade")
  void aManualClusterBecomesManagedInTheSameRestart() throws IOException {
    recorded = RecordedCluster.unpack("0.4.0-manual", directory);

    List<TestMember> members = TestMember.start(vertx, managed());

    assertContinues(members, ClusterVersion.LATEST);
    assertMeterContinues(members);
    until("it is managed", () -> status(members.get(0)).getBoolean("managed"));
  }

  /** 0.5.0 is the first managed release, and the later clusters have raised revisions. */
  @ParameterizedTest
  @Tag("slow")
  @Tag("upgrade")
  @ValueSource(strings = {"0.5.0", "0.11.0", "0.12.0"})
  void theScheduledBackupsOfAManagedClusterAreRestored(String release) throws IOException {
    recorded = RecordedCluster.unpack(release + "-managed", directory);
    NAMES.forEach(name -> Servers.deleteAll(recorded.directory().resolve(name)));
    List<BalsaOptions> options = managed();
    options.forEach(each -> each.setFound("always").setRestoreFrom(backups()));

    assertContinues(TestMember.start(vertx, options), ClusterVersion.LATEST);
  }

  private List<BalsaOptions> manual() {
    return TestMember.cluster(
        3, recorded.directory(), data -> TestMember.small(data).addMachine(new Meter()));
  }

  private List<BalsaOptions> managed() {
    List<String> urls = NAMES.stream().map(name -> Ports.freeUrl()).toList();
    return NAMES.stream()
        .map(
            name ->
                TestMember.small(recorded.directory().resolve(name))
                    .setName(name)
                    .setListenPeerUrl(urls.get(NAMES.indexOf(name)))
                    .setMembership("managed")
                    .setSeeds(urls)
                    .setClusterSecret(List.of("the-secret-of-the-recorded-clusters"))
                    .setBackupDir(backups())
                    .addMachine(new Meter()))
        .toList();
  }

  private String backups() {
    return recorded.directory().resolve("backups").toString();
  }

  private void assertContinues(List<TestMember> members, int version) {
    for (TestMember member : members) {
      member.awaitReady();
      until(
          "the cluster version is " + version,
          () -> status(member).getInteger("clusterVersion") == version);
      recorded.assertServedBy(port(member));
      postAsRoot(port(member), "/v3/kv/put", "{\"key\":\"bmV3\"}");
    }
    until(
        "all have the same state",
        () ->
            members.stream().map(member -> status(member).getString("stateHash")).distinct().count()
                == 1);
  }

  private static void assertMeterContinues(List<TestMember> members) {
    ClientPort lagged = port(members.get(2));
    String repeated = "{\"Add\":{\"amount\":10}}";
    assertThat(postAsRoot(lagged, COMMANDS, repeated, "Idempotency-Key", "\"1234-1\"").text())
        .isEqualTo("11");
    assertThat(postAsRoot(lagged, COMMANDS, "{\"Add\":{\"amount\":1}}").text()).isEqualTo("112");
  }

  private static JsonObject status(TestMember member) {
    return port(member)
        .get("/v1/status", "Authorization", RecordedCluster.rootToken(port(member)))
        .json();
  }

  private static ClientPort port(TestMember member) {
    return ClientPort.ofPort(member.port());
  }
}
