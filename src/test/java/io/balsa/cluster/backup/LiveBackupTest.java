package io.balsa.cluster.backup;

import static io.balsa.cluster.backup.EtcdBackupTest.addUsers;
import static io.balsa.cluster.backup.EtcdBackupTest.assertUsersCount;
import static io.balsa.cluster.backup.EtcdBackupTest.base64;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Answer;
import io.balsa.cluster.BalsaJar;
import io.balsa.cluster.ClientPort;
import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.cluster.TestCluster;
import io.balsa.cluster.artifacts.Release;
import io.balsa.cluster.backup.EtcdBackupTest.Gateway;
import io.balsa.examples.Tally;
import io.balsa.kit.Ports;
import io.balsa.kit.Subprocess;
import io.balsa.parity.EtcdProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that a backup without history restores the whole store: in this build, in the last release
 * and in etcd. The store's last write is a deletion, so no live key has the store's revision.
 */
class LiveBackupTest {
  private static final String LEASE = "4660";
  private static final String[] MACHINE = BalsaJar.optionsFor(Tally.class);

  @RegisterExtension final Servers servers = new Servers();

  /** A backup file, and what the store contained when it was saved. */
  private record Saved(Path file, long revision, Map<String, Object> content) {}

  @Test
  @Tag("extended")
  void thisBuildRestoresIt() throws IOException {
    assertRestoredBy(BalsaJar.jar());
  }

  @Test
  @Tag("slow")
  @Tag("upgrade")
  void theLastReleaseRestoresIt() throws IOException {
    assertRestoredBy(Release.newest().jar());
  }

  @Test
  @Tag("extended")
  void etcdRestoresItAndRefusesOlderRevisions() throws Exception {
    Subprocess.assumeInstalled("etcd", "etcdctl", "etcdutl");
    Saved saved = saveStoreWithHistory();
    int clientPort = Ports.free();
    int peerPort = Ports.free();
    String peer = "http://127.0.0.1:" + peerPort;
    Path data = servers.directory().resolve("etcd");
    String file = saved.file().toString();
    Subprocess.run(
            "etcdutl",
            "snapshot",
            "restore",
            file,
            "--name=n1",
            "--data-dir=" + data,
            "--initial-cluster=n1=" + peer,
            "--initial-advertise-peer-urls=" + peer)
        .ok();

    try (EtcdProcess process = new EtcdProcess(data, "n1", clientPort, peerPort, List.of())) {
      process.awaitReady();
      ClientPort port = ClientPort.ofPort(clientPort);
      Gateway etcd = Gateway.of(port);
      assertThat(etcd.content()).isEqualTo(saved.content());
      assertThat(etcd.revision()).isEqualTo(saved.revision());
      assertUsersCount(port);

      assertEtcdctlPrints(port, "get", saved.revision() - 1, "revision has been compacted");
      assertEtcdctlPrints(port, "watch", saved.revision() - 1, "revision has been compacted");
      assertEtcdctlPrints(port, "watch", saved.revision(), "DELETE");
      put(etcd, "next", "write", "0");
      assertThat(etcd.revision()).isEqualTo(saved.revision() + 1);
    }
  }

  private static void assertEtcdctlPrints(
      ClientPort port, String command, long revision, String text) {
    String url = port.base().toString();
    Subprocess etcdctl =
        new Subprocess(
            Subprocess.etcdctl(url, "--user=root:rootpw", command, "--rev=" + revision, "password")
                .redirectErrorStream(true));
    try {
      etcdctl.expect(text);
    } finally {
      etcdctl.end();
    }
  }

  private void assertRestoredBy(Path jar) throws IOException {
    Saved saved = saveStoreWithHistory();
    Path directory = servers.directory().resolve("restored");
    ServerProcess member =
        servers
            .closeLater(TestCluster.prepare(1, directory, List.of(), List.of(MACHINE)))
            .members()
            .get(0);

    String output =
        snapshot(
            jar,
            "restore",
            saved.file().toString(),
            "--name=" + member.name(),
            "--data-dir=" + member.dataDirectory(),
            "--initial-cluster=" + member.name() + "=" + member.peerUrl(),
            "--initial-advertise-peer-urls=" + member.peerUrl());
    member.start(jar);
    member.awaitReady();

    assertThat(output).contains("revision " + saved.revision() + ",");
    Gateway restored = Gateway.of(member.endpoint());
    assertThat(restored.content()).isEqualTo(saved.content());
    assertThat(restored.revision()).isGreaterThanOrEqualTo(saved.revision() + 1_000_000_000);
    assertUsersCount(member.endpoint());
    assertThat(addToTally(restored, 1)).isEqualTo("43");
  }

  private Saved saveStoreWithHistory() throws IOException {
    TestCluster cluster = servers.cluster(1, MACHINE);
    ClientPort port = cluster.leader().endpoint();
    addUsers(Gateway.of(port));
    Gateway store = Gateway.of(port);
    store.call("lease/grant", "ID", LEASE, "TTL", "6000");
    put(store, "password", "stale secret", "0");
    put(store, "gone", "stale value", LEASE);
    put(store, "key/1", "stale value", "0");
    store.call("kv/compaction", "revision", Long.toString(store.revision()));
    store.call("kv/deleterange", "key", base64("gone"));
    put(store, "key/1", "live value", LEASE);
    put(store, "key/2", "", "0");
    addToTally(store, 40);
    addToTally(store, 2);
    store.call("kv/deleterange", "key", base64("password"));

    Path file = servers.directory().resolve("live.db").toAbsolutePath();
    snapshot(
        BalsaJar.jar(),
        "save",
        file.toString(),
        "--endpoints=" + port.base(),
        "--user=root:rootpw");
    Saved saved = new Saved(file, store.revision(), store.content());
    cluster.close();
    assertThat(Stream.of("stale", "live value"))
        .filteredOn(Files.readString(file, ISO_8859_1)::contains)
        .containsExactly("live value");
    return saved;
  }

  private static void put(Gateway store, String key, String value, String lease) {
    store.call("kv/put", "key", base64(key), "value", base64(value), "lease", lease);
  }

  /** Returns the new sum. */
  private static String addToTally(Gateway store, int delta) {
    byte[] command = Integer.toString(delta).getBytes(UTF_8);
    Answer answer =
        store
            .port()
            .send("POST", "/v1/machines/tally/commands", command, "Authorization", store.token());
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    return answer.text().strip();
  }

  private static String snapshot(Path jar, String... arguments) {
    ProcessBuilder java =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-jar",
            jar.toString(),
            "snapshot");
    java.command().addAll(List.of(arguments));
    return Subprocess.run(java).ok();
  }
}
