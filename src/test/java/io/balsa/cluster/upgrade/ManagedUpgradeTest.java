package io.balsa.cluster.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Answer;
import io.balsa.cluster.BackgroundWriter;
import io.balsa.cluster.BalsaJar;
import io.balsa.cluster.ClientPort;
import io.balsa.cluster.FailoverClient;
import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.cluster.TestCluster;
import io.balsa.cluster.artifacts.Release;
import io.balsa.engine.ClusterVersion;
import io.balsa.kit.Await;
import io.balsa.kit.Seed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests upgrading a managed cluster from the last release to this build. The cluster has a secret
 * and scheduled backups.
 */
@Tag("slow")
@Tag("upgrade")
class ManagedUpgradeTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final Pattern BACKUP = Pattern.compile("balsa-.*-r(\\d+)\\.db");

  @RegisterExtension final Servers servers = new Servers();

  private final Release release = Release.newest();
  private final LocalDate tomorrow = LocalDate.now(ZoneOffset.UTC).plusDays(1);
  private TestCluster cluster;
  private Path backups;

  @Test
  void isUpgradedAndRolledBackOnItsDisksUnderWrites() throws IOException {
    found();
    List<String> ids = ids();
    BackgroundWriter writer = startWriter();

    for (Path jar : List.of(BalsaJar.jar(), release.jar())) {
      for (ServerProcess member : cluster.members()) {
        assertThat(member.terminate()).as(member.logTail()).isZero();
        member.start(jar);
        member.awaitReady(LIMIT);
        writer.awaitProgress(50);
      }
      assertThat(ids()).as("no member has given up its directory").isEqualTo(ids);
      awaitBackupOf(put("rolled out"));
      assertThat(clusterVersions())
          .as("within upgrade-delay")
          .containsOnly(release.clusterVersion());
    }

    writer.finish();
    assertAgreesWithoutAlarms();
  }

  @Test
  void isReplacedByEmptyMembersUnderWrites() throws IOException {
    found();
    BackgroundWriter writer = startWriter();

    for (ServerProcess old : cluster.members()) {
      ServerProcess successor = cluster.prepareNewMember(old.name() + "-successor");
      successor.setDiscovery(seeds());
      successor.addOption("--upgrade-delay=2s");
      successor.start();
      successor.awaitReady(LIMIT);
      assertThat(old.terminate()).as(old.logTail()).isZero();
      cluster.forget(old);
      writer.awaitProgress(50);
    }
    Await.until(
        "the cluster version rises after upgrade-delay",
        LIMIT,
        () -> clusterVersions().stream().allMatch(version -> version == ClusterVersion.LATEST));
    awaitBackupOf(put("replaced"));

    writer.finish();
    assertAgreesWithoutAlarms();
    // All three members are voters, so any one may fail.
    cluster.leader().kill();
    cluster.leader();
    put("without the leader");
  }

  @Test
  void isRestoredFromItsScheduledBackupAfterATotalLoss() throws IOException {
    found();
    long revision = put("backed-up");
    awaitBackupOf(revision);
    cluster.members().forEach(ServerProcess::kill);

    for (ServerProcess member : cluster.members()) {
      Servers.deleteAll(member.dataDirectory());
      member.addOption("--restore-from=" + backups);
      member.start();
    }
    cluster.members().forEach(member -> member.awaitReady(LIMIT));

    for (ClientPort member : cluster.endpoints()) {
      assertThat(member.get("/v1/kv/key").text()).isEqualTo("backed-up");
    }
    assertThat(clusterVersions()).as("without a delay").containsOnly(ClusterVersion.LATEST);
    long restored = put("restored");
    assertThat(restored).as("fencing tokens go on rising").isGreaterThan(revision);
    awaitBackupOf(restored);
    assertAgreesWithoutAlarms();
  }

  /** Starts three members of the release. */
  private void found() throws IOException {
    Path jar = release.jar();
    backups = Files.createDirectories(servers.directory().resolve("backups"));
    byte[] secret = new byte[32];
    Seed.random(getClass()).nextBytes(secret);
    Path secretFile =
        Files.write(servers.directory().resolve("secret"), Base64.getEncoder().encode(secret));
    List<String> settings =
        List.of(
            "--membership=managed",
            "--found=" + tomorrow,
            "--cluster-secret-file=" + secretFile,
            "--backup-dir=" + backups,
            "--backup-interval=2s");
    cluster = servers.closeLater(TestCluster.prepare(3, servers.directory(), List.of(), settings));
    for (ServerProcess member : cluster.members()) {
      member.setDiscovery(seeds());
      member.start(jar);
    }
    cluster.members().forEach(member -> member.awaitReady(LIMIT));
  }

  private List<String> seeds() {
    return List.of(
        cluster.members().stream()
            .map(member -> URI.create(member.peerUrl()).getAuthority())
            .collect(Collectors.joining(",", "--seeds=", "")));
  }

  private List<String> ids() {
    return cluster.members().stream().map(member -> member.status().orElseThrow().self()).toList();
  }

  private List<Integer> clusterVersions() {
    return cluster.endpoints().stream()
        .map(member -> member.get("/v1/status").json().getInteger("clusterVersion"))
        .toList();
  }

  private BackgroundWriter startWriter() {
    BackgroundWriter writer = servers.closeLater(new BackgroundWriter(cluster));
    writer.start();
    writer.awaitProgress(50);
    return writer;
  }

  /** Writes the value, and returns the revision of the write. */
  private long put(String value) {
    FailoverClient client = cluster.client(0);
    byte[] body = value.getBytes(StandardCharsets.UTF_8);
    return Await.value(
        "the put of " + value + " is acknowledged",
        LIMIT,
        () ->
            Optional.of(client.write("PUT", "/v1/kv/key", body))
                .filter(Answer::isApplied)
                .map(answer -> answer.json().getLong("revision")));
  }

  private void awaitBackupOf(long revision) {
    Await.until("a backup has revision " + revision, LIMIT, () -> backedUpRevision() >= revision);
  }

  private long backedUpRevision() {
    try (Stream<Path> files = Files.list(backups)) {
      return files
          .map(file -> BACKUP.matcher(file.getFileName().toString()))
          .filter(Matcher::matches)
          .mapToLong(name -> Long.parseLong(name.group(1)))
          .max()
          .orElse(0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void assertAgreesWithoutAlarms() {
    cluster.awaitAgreement();
    for (ServerProcess member : cluster.members()) {
      assertThat(member.alarms()).as("log of %s", member).isEmpty();
    }
  }
}
