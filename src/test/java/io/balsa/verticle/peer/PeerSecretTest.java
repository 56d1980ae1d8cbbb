package io.balsa.verticle.peer;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static io.balsa.verticle.peer.TestPeer.heartbeat;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.balsa.engine.RaftInput;
import io.balsa.engine.membership.identity.TlsTransition.Stage;
import io.balsa.engine.membership.probe.JoinGrants;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.engine.membership.probe.PeerQuestion;
import io.balsa.kit.LogLines;
import io.balsa.kit.Ports;
import io.balsa.kit.RawGrpc;
import io.balsa.kit.TempVertx;
import io.balsa.net.SecretCertificates;
import io.balsa.wire.proto.DescribeRequest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.NetServer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("extended")
class PeerSecretTest {
  private static final String OURS = "the secret of the cluster under test";
  private static final String OTHER = "the secret of quite another cluster";

  @TempVertx private Vertx vertx;

  private static SecretGuard guard(Stage stage, String... secrets) throws Exception {
    SecretGuard guard = new SecretGuard(List.of(secrets));
    guard.begin(stage, Future::succeededFuture);
    return guard;
  }

  private TestPeer peer(long id, SecretGuard guard) {
    return TestPeer.start(vertx, TestPeer.withTls(guard.tls(), TestPeer.options(id)));
  }

  private static HttpClientOptions plain() {
    return new HttpClientOptions()
        .setProtocolVersion(HttpVersion.HTTP_2)
        .setHttp2ClearTextUpgrade(false);
  }

  /** Returns options that trust any server, so that only the server's check is tested. */
  private static HttpClientOptions showing(KeyCertOptions key) {
    return plain()
        .setSsl(true)
        .setUseAlpn(true)
        .setTrustAll(true)
        .setVerifyHost(false)
        .setKeyCertOptions(key);
  }

  private static KeyCertOptions key(KeyPair pair, String subject) throws Exception {
    return KeyCertOptions.wrap(
        SecretCertificates.keys(pair, SecretCertificates.certificate(pair, subject)));
  }

  private static Map<String, HttpClientOptions> strangers() throws Exception {
    KeyPair member = SecretCertificates.newKey();
    KeyPair own = SecretCertificates.newKey();
    String subject = SecretCertificates.subject(OURS, member.getPublic());
    Map<String, HttpClientOptions> all = new LinkedHashMap<>();
    all.put("plain text", plain());
    all.put("HTTP/1.1", new HttpClientOptions());
    all.put("no certificate", showing(null));
    all.put(
        "another secret", showing(key(own, SecretCertificates.subject(OTHER, own.getPublic()))));
    all.put("a member's subject", showing(key(own, subject)));
    all.put(
        "a member's certificate",
        showing(
            KeyCertOptions.wrap(
                SecretCertificates.keys(own, SecretCertificates.certificate(member, subject)))));
    all.put(
        "TLS 1.2",
        showing(key(member, subject)).setEnabledSecureTransportProtocols(Set.of("TLSv1.2")));
    return all;
  }

  /** Returns whether any response arrives, even an error. */
  private static boolean isAnswered(HttpClientAgent client, int port, MethodDescriptor method) {
    String path = "/" + method.getService().getFullName() + "/" + method.getName();
    return await(
        client
            .request(HttpMethod.POST, port, "127.0.0.1", path)
            .compose(
                request ->
                    request
                        .putHeader("content-type", "application/grpc")
                        .send(RawGrpc.frame(new byte[0])))
            .transform(answer -> Future.succeededFuture(answer.succeeded())));
  }

  @ParameterizedTest
  @ValueSource(strings = {"waiting", "serving", "sealed while serving"})
  void noMethodAnswersWithoutTheSecret(String state) throws Exception {
    SecretGuard guard = guard(state.startsWith("sealed") ? Stage.MIXED : Stage.STRICT, OURS);
    int port = state.equals("waiting") ? waitingPort(guard) : peer(1, guard).port();
    if (state.startsWith("sealed")) {
      guard.seal();
    }
    List<MethodDescriptor> methods =
        DescribeRequest.getDescriptor().getFile().findServiceByName("Peer").getMethods();
    HttpClientAgent member = vertx.createHttpClient(showing(guard.tls().key()));

    assertThat(methods).isNotEmpty().allMatch(method -> isAnswered(member, port, method));
    strangers()
        .forEach(
            (who, options) -> {
              HttpClientAgent stranger = vertx.createHttpClient(options);
              assertThat(methods).as(who).noneMatch(method -> isAnswered(stranger, port, method));
            });
  }

  private int waitingPort(SecretGuard guard) {
    PeerOptions options = TestPeer.on(Ports.free(), TestPeer.options(1)).withTls(guard.tls());
    await(
        PeerPort.open(
            vertx, options, Optional.empty(), () -> JoinGrants.Callee.NOBODY, Optional::empty));
    return options.port();
  }

  private PeerAnswer describe(SecretGuard asker, TestPeer asked) {
    return await(
        new PeerDirectory(vertx, Optional.of(asker.tls()), 20_000)
            .ask(asked.url(), new PeerQuestion.Describe()));
  }

  @ParameterizedTest
  @CsvSource({
    "STRICT, false, 'it speaks plain text, without the cluster secret'",
    "SEALED, false, 'it speaks plain text, without the cluster secret'",
    "SEALED, true,  it presents another cluster secret",
    "MIXED,  true,  it presents another cluster secret",
  })
  void nobodyPosesAsAMember(Stage stage, boolean hasSecret, String trouble) throws Exception {
    SecretGuard guard = guard(stage, OURS);
    TestPeer member = peer(1, guard);
    TestPeer posing =
        hasSecret ? peer(2, guard(Stage.MIXED, OTHER, OURS)) : TestPeer.start(vertx, 2);
    posing.knows(member);

    member.knows(posing);
    member.send(heartbeat(1, 2, 1));

    until(trouble, () -> hasTrouble(member, trouble));
    until(
        "the code tls",
        () -> member.allStats().stream().anyMatch(link -> link.troubleCode().equals("tls")));
    assertThat(describe(guard, posing))
        .isInstanceOfSatisfying(
            PeerAnswer.None.class,
            none -> assertThat(none.cause()).isEqualTo(PeerAnswer.Cause.UNTRUSTED));
    assertThat(posing.received()).isEmpty();
  }

  @Test
  void aPortThatClosesDuringTheHandshakeIsAbsentAndNotUntrusted() throws Exception {
    NetServer ending =
        await(
            vertx
                .createNetServer()
                .connectHandler(socket -> socket.handler(hello -> socket.close()))
                .listen(0, "127.0.0.1"));

    PeerAnswer answer =
        await(
            new PeerDirectory(vertx, Optional.of(guard(Stage.MIXED, OURS).tls()), 20_000)
                .ask("http://127.0.0.1:" + ending.actualPort(), new PeerQuestion.Describe()));

    assertThat(((PeerAnswer.None) answer).cause())
        .as("%s", answer)
        .isEqualTo(PeerAnswer.Cause.ABSENT);
  }

  /** With TLS 1.3, the caller learns of a refusal only by the end of the connection. */
  @Test
  void aPeerThatRefusesTheSecretIsUntrustedEveryTime() throws Exception {
    TestPeer behind = peer(1, guard(Stage.SEALED, OURS));
    SecretGuard ahead = guard(Stage.SEALED, OTHER, OURS);

    for (int i = 0; i < 10; i++) {
      assertThat(describe(ahead, behind))
          .isEqualTo(
              new PeerAnswer.None(
                  PeerAnswer.Cause.UNTRUSTED,
                  "peer " + behind.url() + ": it does not accept this member's cluster secret"));
    }
  }

  @Test
  void aPortThatClosesAfterTheHandshakeIsAbsentAndNotUntrusted() throws Exception {
    PeerOptions.Tls tls = guard(Stage.SEALED, OURS).tls();
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(tls.key().getKeyManagerFactory(vertx).getKeyManagers(), null, null);
    Future<PeerAnswer> asked;
    SSLSocket accepted;
    try (ServerSocket port =
        context
            .getServerSocketFactory()
            .createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      asked =
          new PeerDirectory(vertx, Optional.of(tls), 20_000)
              .ask("http://127.0.0.1:" + port.getLocalPort(), new PeerQuestion.Describe());
      accepted = (SSLSocket) port.accept();
    }

    try (accepted) {
      accepted.setHandshakeApplicationProtocolSelector((socket, offered) -> "h2");
      assertThat(accepted.getInputStream().read()).as("the preface").isPositive();
    }

    PeerAnswer answer = await(asked);
    assertThat(((PeerAnswer.None) answer).cause())
        .as("%s", answer)
        .isEqualTo(PeerAnswer.Cause.ABSENT);
  }

  private static boolean hasTrouble(TestPeer peer, String text) {
    return peer.allStats().stream().anyMatch(link -> link.trouble().contains(text));
  }

  @Test
  void bothSidesExplainASecretThatOneLacks() throws Exception {
    try (LogLines log = LogLines.of(PeerOptions.class.getPackage())) {
      TestPeer behind = peer(1, guard(Stage.SEALED, OURS));
      TestPeer ahead = peer(2, guard(Stage.SEALED, OTHER, OURS));

      behind.knows(ahead);
      ahead.knows(behind);

      until(() -> hasTrouble(behind, "it presents another cluster secret"));
      until(() -> hasTrouble(ahead, "it does not accept this member's cluster secret"));
      until(() -> log.count("WARN", "refused peer 127.0.0.1: it presents another cluster") == 1);
      until(() -> log.count("WARN", "refused peer 127.0.0.1: it does not accept this") == 1);
      assertThat(log.find("", OURS)).isEmpty();
    }
  }

  @Test
  void theSealClosesPlainTextInBothDirectionsAndKeepsTls() throws Exception {
    SecretGuard guard = guard(Stage.MIXED, OURS);
    TestPeer member = peer(1, guard);
    TestPeer plain = TestPeer.start(vertx, 2);
    TestPeer secure = peer(3, guard(Stage.MIXED, OURS));
    member.knows(plain, secure);
    plain.knows(member);
    member.awaitConnected(plain);
    member.awaitConnected(secure);
    plain.awaitConnected(member);
    until(() -> guard.missing().equals(List.of("n2", "n3")));

    guard.seal();

    until(() -> hasTrouble(member, "without the cluster secret"));
    until(() -> hasTrouble(plain, "or a cluster secret?"));
    assertThat(member.count(new RaftInput.Unreachable(3))).isZero();
  }

  @ParameterizedTest
  @CsvSource({"SEALED, SEALED", "STRICT, MIXED"})
  void aNewcomerFollowsTheSealAtItsFirstQuestion(Stage asked, Stage after) throws Exception {
    SecretGuard newcomer = guard(Stage.MIXED, OURS);

    describe(newcomer, peer(1, guard(asked, OURS)));

    assertThat(newcomer.stage()).isEqualTo(after);
  }

  @Test
  void aMemberFollowsTheSealOfACallerButNotInPlainText() throws Exception {
    SecretGuard guard = guard(Stage.MIXED, OURS);
    TestPeer member = peer(1, guard);
    RawCall unproven = RawCall.to(vertx, member, "Describe", "balsa-sealed", "true");
    unproven.end();
    until(unproven::isOver);
    assertThat(guard.stage()).isEqualTo(Stage.MIXED);

    peer(2, guard(Stage.SEALED, OURS)).knows(member);

    until(() -> guard.stage() == Stage.SEALED);
  }

  /** The expected value is that of {@code openssl dgst -sha256 -hmac}. */
  @Test
  void theSubjectIsTheSameInEveryRelease() throws Exception {
    byte[] key =
        HexFormat.of()
            .parseHex(
                "3059301306072a8648ce3d020106082a8648ce3d03010703420004"
                    + "069f3769dd991953fd0fdce5ad3cb7779b50ad311bcc3aa371456c89ab462d0f"
                    + "512a0df452bbda052569738312c5c7f14d60b7a8c956f5f8c88f0c211670dce5");

    assertThat(
            SecretCertificates.subject(
                OURS, KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(key))))
        .isEqualTo("CN=c1295a2e020bd3d5106a49850014af9d08dd8db01a4f543b7eb34b7a59bc2735");
  }
}
