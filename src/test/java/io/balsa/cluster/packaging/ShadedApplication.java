package io.balsa.cluster.packaging;

import io.balsa.client.ValueEntry;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.ClientSettings;
import io.balsa.jdk.FencedLock;
import io.balsa.jdk.MemberSettings;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/**
 * An application of {@link ShadedJarTest}. It uses each bundled library, because the jar has only
 * the classes that its build found to be needed. Its directory has the certificates.
 */
final class ShadedApplication {
  private static final Set<String> PROPERTIES_READ = ConcurrentHashMap.newKeySet();

  record Quota(int perMinute) {}

  private ShadedApplication() {}

  /** Takes {@code static} or {@code hazelcast}, and five free ports. */
  public static void main(String[] arguments) throws Exception {
    recordReadsOfProperties();
    String url = "http://127.0.0.1:" + arguments[1];
    if (arguments[0].equals("hazelcast")) {
      discover(settings("n1", arguments[1], arguments[2]), arguments[5]);
      return;
    }
    String founders =
        "n1=https://127.0.0.1:" + arguments[2] + ",n2=https://127.0.0.1:" + arguments[4];
    CompletableFuture<BalsaMember> second =
        BalsaMember.startAsync(settings("n2", arguments[3], arguments[4]).initialCluster(founders))
            .toCompletableFuture();
    try (BalsaMember n1 =
            BalsaMember.start(settings("n1", arguments[1], arguments[2]).initialCluster(founders));
        BalsaMember n2 = second.join()) {
      FencedLock lock = n1.lock("job", Duration.ofMinutes(1)); // A cold JVM may need seconds.
      lock.lock();
      n1.put("k", "v");
      lock.unlock();
      System.out.println("replicated " + n2.get("k").orElseThrow().text());
      n1.values("quota/", Quota.class, new Quota(1)).update("acme", _ -> new Quota(2));
      if (n2.values("quota/", Quota.class, new Quota(1)).list().getFirst()
          instanceof ValueEntry.Good<Quota> good) {
        System.out.println("quota " + good.value().perMinute());
      }
      awaitBackup(n1);
      try (InputStream backup = n2.backup()) {
        System.out.println("backup with a checksum of " + backup.readAllBytes().length % 512);
      }
      System.out.println(
          "down " + n1.diagnose().stream().filter(f -> f.name().equals("member-down")).count());
      serve(url);
      Thread.getAllStackTraces().keySet().forEach(t -> System.out.println("thread " + t.getName()));
    }
    PROPERTIES_READ.forEach(name -> System.out.println("property " + name));
  }

  private static MemberSettings settings(String name, String clientPort, String peerPort) {
    return new MemberSettings()
        .name(name)
        .dataDir(Path.of(name))
        .listenClientUrls("http://127.0.0.1:" + clientPort)
        .listenPeerUrl("https://127.0.0.1:" + peerPort)
        .set("request-timeout", "1m") // The first call waits for TLS and an election in a cold JVM.
        .set("backup-dir", "backups")
        .set("backup-interval", "2s")
        .set("peer-cert-file", "peer.pem")
        .set("peer-key-file", "peer.key")
        .set("peer-trusted-ca-file", "ca.pem")
        .set("auth-token", "jwt,sign-method=HS256,priv-key=peer.key");
  }

  private static void awaitBackup(BalsaMember member) {
    long began = System.nanoTime();
    while (member.status().lastBackup().isEmpty()) {
      if (System.nanoTime() - began > 30_000_000_000L) {
        throw new IllegalStateException("no backup: " + member.status().warnings());
      }
      LockSupport.parkNanos(20_000_000);
    }
  }

  private static void serve(String url) throws IOException, InterruptedException {
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    String[][] requests = {
      {"/metrics"},
      {"/"},
      {"/page/uplot.js"},
      {"/v3/kv/range", "{\"key\":\"aw==\",\"sort_order\":\"ASCEND\"}"},
      {"/v3/auth/user/add", "{\"name\":\"root\",\"password\":\"secret\"}"},
      {"/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}"},
      {"/v3/auth/enable", "{}"}
    };
    for (String[] request : requests) {
      HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(url + request[0]));
      if (request.length > 1) {
        builder.POST(HttpRequest.BodyPublishers.ofString(request[1]));
      }
      HttpResponse<String> answer =
          http.send(builder.build(), HttpResponse.BodyHandlers.ofString());
      if (answer.statusCode() != 200) {
        throw new IllegalStateException(answer + " " + answer.body());
      }
    }
    try (BalsaStore client =
        BalsaStore.connect(new ClientSettings().endpoints(url).user("root", "secret"))) {
      System.out.println("authenticated " + client.get("k").orElseThrow().text());
    }
  }

  private static void discover(MemberSettings settings, String port) {
    settings
        .set("discovery", "hazelcast")
        .set("founders", "n1")
        .set("hazelcast-port", port)
        .set("hazelcast-members", "127.0.0.1:" + port);
    try (BalsaMember member = BalsaMember.start(settings)) {
      System.out.println("discovered, revision " + member.put("k", "v"));
    } catch (IllegalStateException refused) {
      System.out.println("refused: " + refused.getMessage());
    }
  }

  private static void recordReadsOfProperties() {
    Properties recording =
        new Properties() {
          @Override
          public String getProperty(String name) {
            PROPERTIES_READ.add(name);
            return super.getProperty(name);
          }
        };
    recording.putAll(System.getProperties());
    System.setProperties(recording);
  }
}
