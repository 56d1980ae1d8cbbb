package io.balsa.jdk;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.RefusedException;
import io.balsa.kit.Ports;
import io.balsa.kit.RawHttp;
import io.balsa.kit.TestUsers;
import io.balsa.net.SecretCertificates;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests a client that is configured only with seed addresses and the cluster secret. */
@Tag("slow")
class SeedClientTest {
  private static final String OLD = "old-0123456789abcdefghijklmnopqrstuvwxyz";
  private static final String NEW = "new-0123456789abcdefghijklmnopqrstuvwxyz";
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final Deque<BalsaStore> opened = new ArrayDeque<>();
  private final int port = Ports.free();
  private final String seed = "127.0.0.1:" + port;
  @TempDir Path directory;

  @AfterEach
  void close() {
    opened.forEach(BalsaStore::close);
  }

  private MemberSettings alone(int peerPort, String secret) {
    return new MemberSettings()
        .dataDir(directory.resolve("member-" + opened.size()))
        .listenClientUrls("none")
        .listenPeerUrl("http://127.0.0.1:" + peerPort)
        .set("cluster-secret", secret);
  }

  private MemberSettings managed(int peerPort) {
    return alone(peerPort, OLD)
        .managed(seed)
        .set("found", "always")
        .set("min-instances", 1)
        .set("max-voters", 1);
  }

  private BalsaMember start(MemberSettings settings) {
    BalsaMember member = BalsaMember.start(settings);
    opened.push(member);
    until("it is ready", LIMIT, () -> member.status().notReadyReasons().isEmpty());
    return member;
  }

  private BalsaStore connect(ClientSettings settings) {
    opened.push(BalsaStore.connect(settings));
    return opened.peek();
  }

  private ClientSettings client(String secret) {
    return new ClientSettings().seeds(seed).clusterSecret(secret);
  }

  @Test
  void hasTheRightsOfAnEmbeddedClient() throws Exception {
    BalsaMember member =
        start(
            alone(port, OLD)
                .listenClientUrls("http://127.0.0.1:0")
                .set("host-whitelist", "balsa.example"));
    new TestUsers("http://127.0.0.1:" + member.clientPorts().get(0)).enable();
    Path file = Files.writeString(directory.resolve("secret"), "# of the cluster\r\n" + OLD + "\n");
    BalsaStore client = connect(new ClientSettings().seeds(seed).clusterSecretFile(file));
    List<String> seen = new CopyOnWriteArrayList<>();
    client.watch(
        Watch.prefix("orders/"),
        event -> event.changes().forEach(each -> seen.add(each.item().key())));

    client.lock("orders").run(hold -> client.put("orders/1", "x".repeat(1 << 20)));

    assertThat(member.get("orders/1")).isPresent();
    until(() -> seen.contains("orders/1"));
    assertThat(client.members().list()).hasSize(1);
    assertThat(client.diagnose()).noneMatch(finding -> finding.name().contains("unreachable"));
    try (InputStream backup = client.backup()) {
      assertThat(backup.readAllBytes().length).isGreaterThan(1 << 20);
    }
    try (RawHttp anonymous = new RawHttp(member.clientPorts().get(0))) {
      assertThat(anonymous.send("GET", "/v1/kv/orders/1").status()).isEqualTo(401);
    }
  }

  @Test
  void keepsItsLockWhileItsOnlySeedIsReplaced() {
    BalsaMember first = start(managed(port));
    start(managed(Ports.free()));
    BalsaStore client = connect(client(OLD));

    client
        .lock("held")
        .run(
            hold -> {
              first.close();
              client.put("after", "the seed");
              assertThat(client.txn(new Txn().when(hold.held())).succeeded()).isTrue();
            });

    assertThat(client.status().id()).isNotEmpty();
  }

  @Test
  void findsTheClusterThatFollowsAtItsSeed() {
    BalsaMember first = start(managed(port));
    BalsaMember second = start(managed(Ports.free()));
    BalsaStore client = connect(client(OLD));
    client.put("k", "before");
    second.close();
    first.close();

    start(managed(port)).put("k", "after");

    assertThat(client.get("k")).hasValueSatisfying(k -> assertThat(k.text()).isEqualTo("after"));
  }

  @Test
  void sendsNoWriteToAnotherClusterAtAFormerMembersAddress() {
    int reused = Ports.free();
    BalsaMember first = start(managed(port));
    BalsaMember second = start(managed(reused));
    BalsaStore client = connect(client(OLD).requestTimeout(Duration.ofSeconds(2)));
    client.put("k", "v");
    second.close();
    BalsaMember foreign = start(alone(reused, OLD));
    first.close();

    assertThatThrownBy(() -> client.put("k", "w")).isInstanceOf(BalsaException.class);

    assertThat(foreign.get("k")).isEmpty();
  }

  @Test
  void takesPartInEachRolloutOfARotation() {
    List<String> steps = List.of(OLD, OLD + "," + NEW, NEW + "," + OLD, NEW);
    for (int member = 0; member < steps.size(); member++) {
      int own = Ports.free();
      BalsaMember running = start(alone(own, steps.get(member)));
      for (String secrets : steps.subList(Math.max(0, member - 1), Math.min(4, member + 2))) {
        connect(client(secrets).seeds("127.0.0.1:" + own)).put("k", "v");
        opened.pop().close();
      }
      running.close();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "false, another cluster secret",
    "false, seeds must name a peer port",
    "true, cluster secret"
  })
  void withAnotherSecretItIsRefusedAndToldWhy(boolean acceptsTheMember, String reason) {
    BalsaMember member = start(alone(port, OLD));
    BalsaStore client =
        connect(
            client(acceptsTheMember ? NEW + "," + OLD : NEW).requestTimeout(Duration.ofSeconds(3)));

    assertThatThrownBy(() -> client.put("k", "v"))
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKinds.UNREACHABLE))
        .hasMessageContaining(reason)
        .hasMessageNotContaining(NEW);
    assertThat(member.get("k")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"http, false, false", "https, false, false", "http, true, false", "http, true, true"})
  void aPeerPortAmongTheEndpointsIsPointedOut(String scheme, boolean isOpen, boolean logsIn) {
    start(alone(port, OLD).set("insecure-peers", isOpen));
    ClientSettings settings =
        new ClientSettings().endpoints(scheme + "://" + seed).requestTimeout(Duration.ofSeconds(3));
    BalsaStore client = connect(logsIn ? settings.user("alice", "password") : settings);

    assertThatThrownBy(() -> client.put("k", "v"))
        .hasMessageContaining("peer port, use its client port");
    assertThatThrownBy(() -> client.get("k"))
        .hasMessageContaining("peer port, use its client port");
  }

  @Test
  void thePeerPortServesNoCallWithoutProof() throws Exception {
    BalsaMember member = start(alone(port, OLD).set("insecure-peers", true));
    byte[] put =
        "PUT /v1/kv/k HTTP/1.1\r\nHost: %s\r\nContent-Length: 1\r\nConnection: close\r\n\r\nv"
            .formatted(SecretCertificates.CLIENT_SERVER_NAME)
            .getBytes(StandardCharsets.US_ASCII);

    try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), port);
        Socket anonymous = withoutCertificate()) {
      assertThat(answer(plain, put)).doesNotContain("revision");
      assertThat(answer(anonymous, put)).isEmpty();
    }

    assertThat(member.get("k")).isEmpty();
  }

  @Test
  void aMemberClosesTheConnectionsThatItsHandshakesWouldReachTooLate() throws Exception {
    start(alone(port, OLD));
    byte[] hello = clientHello();
    List<Socket> crowd = new ArrayList<>();
    List<Integer> firstBytes = new ArrayList<>();
    try {
      for (int i = 0; i < 200; i++) {
        crowd.add(new Socket(InetAddress.getLoopbackAddress(), port));
      }
      for (Socket socket : crowd) {
        socket.getOutputStream().write(hello);
      }
      for (Socket socket : crowd) {
        firstBytes.add(socket.getInputStream().read());
      }
    } finally {
      for (Socket socket : crowd) {
        socket.close();
      }
    }

    int handshakeRecord = hello[0];
    assertThat(firstBytes).containsOnly(handshakeRecord, -1);
    assertThat(Collections.frequency(firstBytes, handshakeRecord)).isGreaterThanOrEqualTo(16);
    assertThat(connect(client(OLD)).get("k")).isEmpty();
  }

  private static byte[] clientHello() throws Exception {
    SSLEngine engine =
        SSLContext.getDefault().createSSLEngine(SecretCertificates.CLIENT_SERVER_NAME, 0);
    engine.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), hello);
    return Arrays.copyOf(hello.array(), hello.position());
  }

  private Socket withoutCertificate() throws Exception {
    SSLContext tls = SSLContext.getInstance(SecretCertificates.PROTOCOL);
    tls.init(null, new TrustManager[] {new TrustingAll()}, null);
    SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket("127.0.0.1", port);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setServerNames(List.of(new SNIHostName(SecretCertificates.CLIENT_SERVER_NAME)));
    socket.setSSLParameters(parameters);
    return socket;
  }

  /** Sends the request, and returns all data that arrives until the connection closes or fails. */
  private static String answer(Socket socket, byte[] request) {
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    try {
      socket.getOutputStream().write(request);
      socket.getInputStream().transferTo(answer);
    } catch (IOException closed) {
      // A failure also ends the response.
    }
    return answer.toString(StandardCharsets.ISO_8859_1);
  }

  private static final class TrustingAll implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }

  record Mistake(UnaryOperator<ClientSettings> settings, String message) {}

  static Stream<Mistake> mistakes() {
    return Stream.of(
        new Mistake(it -> it.seeds("a"), "needs the cluster secret: set clusterSecret or"),
        new Mistake(it -> it.clusterSecret(OLD), "clusterSecret: needs seeds"),
        new Mistake(it -> it.seeds().clusterSecret(OLD), "must be 1 to 256 hosts"),
        new Mistake(it -> it.seeds("a/b").clusterSecret(OLD), "must be host, host:port or a URL"),
        new Mistake(it -> it.seeds("https://a").clusterSecret(OLD), "must not be https"),
        new Mistake(it -> it.seeds("a").clusterSecret("old-short"), "at least 32 random"),
        new Mistake(it -> it.seeds("a").clusterSecretFile(Path.of("none")), "file"),
        new Mistake(
            it -> it.seeds("a").clusterSecret(OLD).clusterSecretFile(Path.of("f")),
            "cannot be combined with clusterSecretFile"),
        new Mistake(
            it -> it.seeds("a").clusterSecret(OLD).endpoints("b"), "combined with endpoints"),
        new Mistake(it -> it.seeds("a").clusterSecret(OLD).user("u", "p"), "with a user"));
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void aWrongSettingIsRefusedAtOnce(Mistake mistake) {
    assertThatThrownBy(() -> connect(mistake.settings().apply(new ClientSettings())))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(mistake.message())
        .hasMessageNotContaining("old-");
  }
}
