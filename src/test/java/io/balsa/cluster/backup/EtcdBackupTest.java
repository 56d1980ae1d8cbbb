package io.balsa.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Answer;
import io.balsa.cluster.ClientPort;
import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.cluster.TestCluster;
import io.balsa.kit.Ports;
import io.balsa.kit.Seed;
import io.balsa.kit.Subprocess;
import io.balsa.parity.EtcdProcess;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Backups are the only way here: from an etcd to Balsa, and from Balsa to an etcd. */
@Tag("extended")
class EtcdBackupTest {
  private static final String LEASE = "4660";

  @RegisterExtension final Servers servers = new Servers();
  private final Random random = Seed.random(EtcdBackupTest.class);

  /** A store behind its JSON gateway, as root. */
  record Gateway(ClientPort port, String token) {
    static Gateway of(ClientPort port) {
      JsonObject root = new JsonObject().put("name", "root").put("password", "rootpw");
      Answer answer = port.post("/v3/auth/authenticate", root.encode());
      return new Gateway(port, answer.status() == 200 ? answer.json().getString("token") : "none");
    }

    JsonObject call(String path, JsonObject request) {
      byte[] body = request.encode().getBytes(StandardCharsets.UTF_8);
      Answer answer = port.send("POST", "/v3/" + path, body, "Authorization", token);
      assertThat(answer.status()).as("%s %s: %s", path, request, answer.text()).isEqualTo(200);
      return answer.json();
    }

    JsonObject call(String path, String... fields) {
      JsonObject request = new JsonObject();
      for (int i = 0; i < fields.length; i += 2) {
        request.put(fields[i], fields[i + 1]);
      }
      return call(path, request);
    }

    long revision() {
      JsonObject header = call("kv/range", "key", base64("none")).getJsonObject("header");
      return Long.parseLong(header.getString("revision"));
    }

    private JsonObject details(String path, String field, String value) {
      JsonObject found = call(path, field, value);
      found.remove("header");
      return found;
    }

    /** All that must come over. */
    TreeMap<String, Object> content() {
      TreeMap<String, Object> content = new TreeMap<>();
      String all = Base64.getEncoder().encodeToString(new byte[1]);
      content.put("keys", call("kv/range", "key", all, "range_end", all).getJsonArray("kvs"));
      for (Object user : call("auth/user/list").getJsonArray("users")) {
        content.put("user " + user, details("auth/user/get", "name", (String) user));
      }
      for (Object role : call("auth/role/list").getJsonArray("roles")) {
        content.put("role " + role, details("auth/role/get", "role", (String) role));
      }
      for (Object lease : call("lease/leases").getJsonArray("leases")) {
        String id = ((JsonObject) lease).getString("ID");
        JsonObject request = new JsonObject().put("ID", id).put("keys", true);
        JsonObject found = call("lease/timetolive", request);
        Set<Object> keys = new HashSet<>();
        found.getJsonArray("keys", new JsonArray()).forEach(keys::add);
        content.put("lease " + id, List.of(found.getString("grantedTTL"), keys));
      }
      return content;
    }
  }

  static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  @BeforeEach
  void skipWithoutEtcd() throws Exception {
    Subprocess.assumeInstalled("etcd", "etcdctl", "etcdutl");
    Files.createDirectories(servers.directory());
  }

  private void change(Gateway store, int changes) {
    for (int i = 0; i < changes; i++) {
      String key = base64("key/" + random.nextInt(40));
      if (random.nextInt(5) == 0) {
        store.call("kv/deleterange", "key", key);
      } else {
        String value = base64("x".repeat(random.nextInt(1 << random.nextInt(14))) + i);
        String lease = random.nextInt(4) == 0 ? LEASE : "0";
        store.call("kv/put", "key", key, "value", value, "lease", lease);
      }
    }
  }

  static void addUsers(Gateway store) {
    store.call("auth/role/add", "name", "reader");
    JsonObject read = new JsonObject().put("permType", "READ").put("key", base64("key/"));
    store.call(
        "auth/role/grant",
        new JsonObject().put("name", "reader").put("perm", read.put("range_end", base64("key0"))));
    store.call("auth/user/add", "name", "ann", "password", "annpw");
    store.call("auth/user/grant", "user", "ann", "role", "reader");
    store.call("auth/user/add", "name", "root", "password", "rootpw");
    store.call("auth/user/grant", "user", "root", "role", "root");
    store.call("auth/enable");
  }

  private String run(String... command) {
    return Subprocess.run(new ProcessBuilder(command).directory(servers.directory().toFile())).ok();
  }

  private void save(ClientPort store, String file) throws Exception {
    String url = store.base().toString();
    Subprocess.run(
            Subprocess.etcdctl(url, "--user", "root:rootpw", "snapshot", "save", file)
                .directory(servers.directory().toFile()))
        .ok();
  }

  static void assertUsersCount(ClientPort store) {
    JsonObject ann = new JsonObject().put("name", "ann").put("password", "annpw");
    String token = store.post("/v3/auth/authenticate", ann.encode()).json().getString("token");
    byte[] allowed = ("{\"key\":\"" + base64("key/1") + "\"}").getBytes(StandardCharsets.UTF_8);
    byte[] denied = ("{\"key\":\"" + base64("other") + "\"}").getBytes(StandardCharsets.UTF_8);
    String[] as = {"Authorization", token};
    assertThat(store.send("POST", "/v3/kv/range", allowed, as).status()).isEqualTo(200);
    assertThat(store.send("POST", "/v3/kv/range", denied, as).status()).isEqualTo(403);
  }

  @Test
  void aStoreMovesToBalsaAndBackWithoutLoss() throws Exception {
    int clientPort = Ports.free();
    int peerPort = Ports.free();
    ClientPort etcd = ClientPort.ofPort(clientPort);
    Path data = servers.directory().resolve("etcd");
    TreeMap<String, Object> content;
    try (EtcdProcess first = new EtcdProcess(data, "n1", clientPort, peerPort, List.of())) {
      first.awaitReady();
      Gateway store = new Gateway(etcd, "none");
      store.call("lease/grant", "ID", LEASE, "TTL", "6000");
      change(store, 300);
      store.call("kv/compaction", "revision", "100");
      change(store, 100);
      addUsers(store);
      content = Gateway.of(etcd).content();
      save(etcd, "etcd.db");
    }

    TestCluster balsa =
        servers.closeLater(
            TestCluster.prepare(1, servers.directory().resolve("balsa"), List.of(), List.of()));
    ServerProcess member = balsa.members().get(0);
    RestoredClusterTest.restore(servers.directory().resolve("etcd.db"), balsa.members(), member);
    balsa.start();
    Gateway moved = Gateway.of(member.endpoint());
    assertThat(moved.content()).isEqualTo(content);
    assertThat(moved.revision()).isGreaterThan(1_000_000_000);
    assertUsersCount(member.endpoint());

    change(moved, 200);
    content = moved.content();
    JsonObject past =
        new JsonObject()
            .put("key", base64("key/"))
            .put("range_end", base64("key0"))
            .put("revision", moved.revision() - 50);
    JsonArray oldKeys = moved.call("kv/range", past).getJsonArray("kvs");
    long revision = moved.revision();
    save(member.endpoint(), "balsa.db");
    JsonObject status =
        new JsonObject(run("etcdutl", "snapshot", "status", "balsa.db", "-w", "json"));
    assertThat(status.getLong("revision")).isEqualTo(revision);
    String peer = "http://127.0.0.1:" + peerPort;
    List<String> restore =
        new ArrayList<>(List.of("etcdutl", "snapshot", "restore", "balsa.db", "--name", "n1"));
    restore.addAll(List.of("--data-dir", "back", "--initial-cluster", "n1=" + peer));
    restore.addAll(List.of("--initial-advertise-peer-urls", peer));
    run(restore.toArray(String[]::new));

    Path back = servers.directory().resolve("back");
    try (EtcdProcess last = new EtcdProcess(back, "n1", clientPort, peerPort, List.of())) {
      last.awaitReady();
      Gateway store = Gateway.of(etcd);
      assertThat(store.content()).isEqualTo(content);
      assertThat(store.revision()).isEqualTo(revision);
      assertThat(store.call("kv/range", past).getJsonArray("kvs")).isEqualTo(oldKeys);
      assertUsersCount(etcd);
      change(store, 10);
      assertThat(store.revision()).isGreaterThan(revision);
    }
  }
}
