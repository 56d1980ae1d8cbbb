package io.balsa.member;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.bus.Addresses;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.data.Endpoint;
import io.balsa.kit.LogLines;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestAuthority;
import io.balsa.net.Certificates;
import io.balsa.port.ApiOptions;
import io.balsa.verticle.ApiVerticle;
import io.balsa.verticle.peer.AllowedNames;
import io.balsa.verticle.peer.PeerDirectory;
import io.balsa.verticle.peer.PeerOptions;
import io.balsa.verticle.peer.TestPeer;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.ServerSSLOptions;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who is not let in is told so, and so is who refused it: on both ports, each in one line. */
@Tag("extended")
class TlsRefusalTest {
  @TempVertx private static Vertx vertx;
  private static final String CLOSED = "closed right after the handshake";
  private static final String UNTRUSTED = "it presents no certificate from a trusted CA";
  private static final String REFUSED = "refused by the other end, whose log says why";
  private static final String NOT_SIGNED = "its certificate is not signed by a trusted CA";

  @TempDir static Path dir;
  private static LogLines log;
  private static LogLines peerLog;

  @BeforeAll
  static void start() throws Exception {
    log = LogLines.of(Certificates.class.getPackage());
    peerLog = LogLines.of(PeerOptions.class.getPackage());
    TestAuthority authority = new TestAuthority(dir, "authority");
    authority.issue("good");
    Instant now = Instant.now();
    Duration day = Duration.ofDays(1);
    authority.issueUntil("expired", now.minus(day.multipliedBy(3)), now.minus(day));
    authority.issueUntil("early", now.plus(day), now.plus(day.multipliedBy(3)));
    authority.issueFor("elsewhere", "elsewhere.example");
    new TestAuthority(dir, "another").issue("stranger");
  }

  @AfterAll
  static void stop() {
    log.close();
    peerLog.close();
  }

  @ParameterizedTest(name = "server {0}, client {1}")
  @CsvSource(
      delimiter = '|',
      value = {
        "good      | none      | " + UNTRUSTED + " | " + CLOSED,
        "good      | stranger  | " + UNTRUSTED + " | " + CLOSED,
        "good      | expired   | its certificate has expired: NotAfter: | " + CLOSED,
        "good      | early     | its certificate is not valid yet: NotBefore: | " + CLOSED,
        "good      | cleartext | the other end speaks plain text, not TLS"
            + " | does the other end expect https?",
        "cleartext | good      | the other end speaks TLS or another protocol | the other end"
            + " speaks plain text, not TLS",
        "stranger  | good      | " + REFUSED + " | " + NOT_SIGNED,
        "expired   | good      | " + REFUSED + " | its certificate has expired: NotAfter:",
        "early     | good      | " + REFUSED + " | its certificate is not valid yet: NotBefore:",
        "elsewhere | good      | " + REFUSED + " | No subject alternative names matching",
      })
  void clients(String server, String client, String serverSays, String clientSays) {
    ApiVerticle api = api(server, "refusal." + server + "." + client);
    String deployment = await(vertx.deployVerticle(api));
    Endpoint url = new Endpoint(!client.equals("cleartext"), "127.0.0.1", api.ports().get(0));
    BalsaClientOptions own = new BalsaClientOptions().setEndpoints(List.of(url.toString()));
    if (url.tls()) {
      own.setTrustedCaFile(file("authority.pem"));
    }
    if (url.tls() && !client.equals("none")) {
      own.setCertFile(file(client + ".pem")).setKeyFile(file(client + ".key"));
    }
    String refused = "connection refused port=client";
    long before = log.count("", refused, serverSays);
    BalsaClient balsa = BalsaClient.create(vertx, own);

    balsa.put("k", Buffer.buffer("v"));

    until(clientSays, () -> log.count("", "cannot connect to=" + url, clientSays) > 0);
    until(serverSays, () -> log.count("", refused, serverSays) > before);
    assertThat(log.count("WARN", url.toString())).isLessThan(2);
    balsa.close();
    await(vertx.undeploy(deployment));
  }

  @ParameterizedTest(name = "called {0}, caller {1}")
  @CsvSource(
      delimiter = '|',
      value = {
        "good      | stranger  | " + UNTRUSTED + " | " + CLOSED,
        "good      | expired   | its certificate has expired: NotAfter: | " + CLOSED,
        "good      | early     | its certificate is not valid yet: NotBefore: | " + CLOSED,
        "good      | cleartext | the other end speaks plain text, not TLS"
            + " | does the other end expect https, or a cluster secret?",
        "cleartext | good      | the other end speaks TLS or another protocol | the other end"
            + " speaks plain text, not TLS",
        "stranger  | good      | " + REFUSED + " | " + NOT_SIGNED,
        "expired   | good      | " + REFUSED + " | its certificate has expired: NotAfter:",
        "early     | good      | " + REFUSED + " | its certificate is not valid yet: NotBefore:",
        "elsewhere | good      | " + REFUSED + " | No subject alternative names matching",
      })
  void members(String called, String caller, String calledSays, String callerSays) {
    TestPeer two = TestPeer.start(vertx, peer(2, called, AllowedNames.ANY));
    TestPeer one = TestPeer.start(vertx, peer(1, caller, AllowedNames.ANY));
    String url = (caller.equals("cleartext") ? "http" : "https") + "://127.0.0.1:" + two.port();
    String refused = "connection refused port=peer reason=\"";
    long before = log.count("", refused, calledSays);

    one.knows(Map.of(2L, List.of(url)));

    until(callerSays, () -> peerLog.count("WARN", url, callerSays) > 0);
    until(calledSays, () -> log.count("", refused, calledSays) > before);
    one.stop();
    two.stop();
    // Who calls may hear why, or only that the connection is closed: each is told once.
    assertThat(peerLog.find("WARN", url)).doesNotHaveDuplicates();
  }

  @Test
  void membersWhoseCertificatesHaveOtherNames() {
    AllowedNames members = new AllowedNames(List.of("member"), List.of());
    TestPeer two = TestPeer.start(vertx, peer(2, "good", members));
    TestPeer one = TestPeer.start(vertx, peer(1, "good", AllowedNames.ANY));
    TestPeer three = TestPeer.start(vertx, peer(3, "good", members));
    String reason = "certificate of CN=good: its common name must be one of [member]";
    String url = "https://127.0.0.1:";

    one.knows(Map.of(2L, List.of(url + two.port())));
    three.knows(Map.of(1L, List.of(url + one.port())));

    until("the called", () -> peerLog.count("WARN", "refused peer 127.0.0.1", reason) == 1);
    until("the caller", () -> peerLog.count("WARN", url + two.port(), reason) == 1);
    until("who calls a stranger", () -> peerLog.count("WARN", url + one.port(), reason) == 1);
    PeerDirectory directory =
        new PeerDirectory(vertx, Optional.of(tls("good", AllowedNames.ANY)), 20_000);
    assertThatThrownBy(() -> await(directory.describe(url + two.port())))
        .hasStackTraceContaining(reason);
    one.stop();
    two.stop();
    three.stop();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOldProtocol(boolean isPeer) throws Exception {
    // A greeting of TLS 1.1, which the JDK does not say any more: ECDHE_RSA_AES_128_CBC_SHA.
    byte[] hello =
        HexFormat.of()
            .parseHex(
                "160301002d" + "01000029" + "0302" + "00".repeat(32) + "00" + "0002c013" + "0100");
    String port = isPeer ? "peer" : "client";
    TestPeer peer = TestPeer.start(vertx, peer(4, "good", AllowedNames.ANY));
    ApiVerticle api = api("good", "refusal.old");
    String deployment = await(vertx.deployVerticle(api));
    int number = isPeer ? peer.port() : api.ports().get(0);

    try (Socket socket = new Socket("127.0.0.1", number)) {
      socket.getOutputStream().write(hello);
      byte[] alert = socket.getInputStream().readNBytes(7);
      // Fatal: protocol_version (RFC 8446 §6.2).
      assertThat(HexFormat.of().formatHex(alert, 5, 7)).isEqualTo("0246");
    }

    until("told", () -> log.count("", "connection refused port=" + port, "TLSv1.1") == 1);
    peer.stop();
    await(vertx.undeploy(deployment));
  }

  @Test
  void aLoadBalancerThatOnlyConnectsIsNoNews() throws Exception {
    ApiVerticle api = api("good", "refusal.balancer");
    String deployment = await(vertx.deployVerticle(api));
    String noTls = "the other end speaks plain text, not TLS";
    long before = log.count("", "port=client", noTls);

    new Socket("127.0.0.1", api.ports().get(0)).close();
    try (Socket later = new Socket("127.0.0.1", api.ports().get(0))) {
      later.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(US_ASCII));
      until("what came later", () -> log.count("", "port=client", noTls) > before);
    }

    assertThat(log.count("WARN", "handshake was in progress")).isZero();
    await(vertx.undeploy(deployment));
  }

  private static PeerOptions peer(long id, String name, AllowedNames names) {
    return name.equals("cleartext")
        ? TestPeer.options(id)
        : TestPeer.withTls(tls(name, names), TestPeer.options(id));
  }

  private static PeerOptions.Tls tls(String name, AllowedNames names) {
    return new PeerOptions.Tls(key(name), trust(), true, names);
  }

  private static ApiVerticle api(String name, String addresses) {
    boolean tls = !name.equals("cleartext");
    return new ApiVerticle(
        ApiOptions.of(
            List.of(new Endpoint(tls, "127.0.0.1", 0)), tls ? serverOptions(name) : null, "1"),
        new Addresses(addresses),
        /* isLazy= */ true);
  }

  private static ServerSSLOptions serverOptions(String name) {
    return new ServerSSLOptions()
        .setKeyCertOptions(key(name))
        .setTrustOptions(trust())
        .setClientAuth(ClientAuth.REQUIRED);
  }

  private static PemTrustOptions trust() {
    return new PemTrustOptions().addCertPath(file("authority.pem"));
  }

  private static PemKeyCertOptions key(String name) {
    return new PemKeyCertOptions().setCertPath(file(name + ".pem")).setKeyPath(file(name + ".key"));
  }

  private static String file(String name) {
    return dir.resolve(name).toString();
  }
}
