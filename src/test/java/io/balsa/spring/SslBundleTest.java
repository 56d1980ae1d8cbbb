package io.balsa.spring;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.kit.Http;
import io.balsa.kit.LogLines;
import io.balsa.kit.Ports;
import io.balsa.kit.TestIdentity;
import io.balsa.net.Certificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleKey;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@Tag("extended")
class SslBundleTest {
  private static final String PASSWORD = "s3cret";
  private static final String JKS = "spring.ssl.bundle.jks.";
  private static final String PEM = "spring.ssl.bundle.pem.";
  private static final String AES128 = "TLS_AES_128_GCM_SHA256";
  private static final String AES256 = "TLS_AES_256_GCM_SHA384";
  private static final String OLD_AES128 = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
  private static final String OLD_AES256 = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384";
  private static final List<String> SUITES = List.of(AES128, AES256, OLD_AES128, OLD_AES256);

  @TempDir static Path dir;
  private static TestIdentity ca;
  private static SSLContext tls;

  @BeforeAll
  static void issue() throws Exception {
    ca = TestIdentity.root("ca", 900);
    TestIdentity one = ca.leaf("one", 90);
    TestIdentity.writePem(dir.resolve("ca.pem"), ca);
    TestIdentity.writePem(dir.resolve("one.pem"), one);
    one.writeKey(dir.resolve("one.key"));
    tls =
        SslBundle.of(
                SslStoreBundle.of(
                    TestIdentity.keyStore("PKCS12", PASSWORD, one),
                    PASSWORD,
                    TestIdentity.trustStore("PKCS12", ca)),
                SslBundleKey.of(PASSWORD))
            .createSslContext();
    TestIdentity.write(
        dir.resolve("two.jks"),
        TestIdentity.keyStore("JKS", "of the key", one, ca.leaf("two", 90)),
        PASSWORD);
  }

  private static ApplicationContextRunner withBundles(ApplicationContextRunner runner) {
    return runner
        .withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class))
        .withPropertyValues(
            PEM + "pem.keystore.certificate=file:" + dir.resolve("one.pem"),
            PEM + "pem.keystore.private-key=file:" + dir.resolve("one.key"),
            PEM + "pem.truststore.certificate=file:" + dir.resolve("ca.pem"),
            PEM + "trust.truststore.certificate=file:" + dir.resolve("ca.pem"),
            JKS + "two.keystore.location=file:" + dir.resolve("two.jks"),
            JKS + "two.keystore.password=" + PASSWORD,
            JKS + "two.key.password=of the key");
  }

  @Test
  void bothPortsAndTheClientUseBundlesAndFollowTheirUpdates(@TempDir Path live) throws Exception {
    Path store = ca.leaf("first", 90).writeStore(live.resolve("live.p12"), PASSWORD);
    TestIdentity shortLived = ca.issuer("issuer", 2);
    String url = "https://127.0.0.1:" + Ports.free();
    int metrics = Ports.free();
    try (LogLines log = LogLines.of(Certificates.class.getPackage())) {
      withBundles(Contexts.member(dir.resolve("data")))
          .withPropertyValues(
              "spring.ssl.bundle.watch.file.quiet-period=50ms",
              JKS + "live.reload-on-update=true",
              JKS + "live.keystore.location=file:" + store,
              JKS + "live.keystore.password=" + PASSWORD,
              "balsa.member.listen-client-urls=" + url,
              "balsa.member.listen-peer-urls=https://127.0.0.1:" + Ports.free(),
              "balsa.member.listen-metrics-urls=http://127.0.0.1:" + metrics,
              "balsa.member.membership=managed",
              "balsa.member.ssl.bundle=pem",
              "balsa.member.peer-ssl.bundle=live",
              "balsa.member.peer-trusted-ca-file=" + dir.resolve("ca.pem"))
          .run(
              member -> {
                withBundles(Contexts.client(url))
                    .withPropertyValues(
                        JKS + "two.key.alias=two",
                        "balsa.client.ssl.bundle=two",
                        "balsa.client.trusted-ca-file=" + dir.resolve("ca.pem"))
                    .run(client -> client.getBean(BalsaStore.class).put("k", "v"));
                assertThat(log.count("INFO", "client library", "CN=two")).isEqualTo(1);

                TestIdentity second = shortLived.leaf("second", 90);
                KeyStore renewed = TestIdentity.trustStore("PKCS12");
                renewed.setKeyEntry(
                    "second",
                    second.entry().getPrivateKey(),
                    PASSWORD.toCharArray(),
                    new X509Certificate[] {second.certificate(), shortLived.certificate()});
                TestIdentity.write(store, renewed, PASSWORD);

                BalsaMember balsa = member.getBean(BalsaMember.class);
                until(
                    () ->
                        balsa
                            .status()
                            .warnings()
                            .toString()
                            .contains(
                                "the CA certificate in the chain of the peer port (CN=issuer) expires"));
                assertThat(Http.get(metrics, "/metrics").body())
                    .contains(
                        "balsa_certificate_expiry_seconds{port=\"client\",kind=\"leaf\",subject=\"CN=one\"}",
                        "balsa_certificate_expiry_seconds{port=\"peer\",kind=\"issuer\",subject=\"CN=issuer\"}");
              });
    }
  }

  /** Returns the suites with which a client completes a handshake. */
  private static List<String> acceptedBy(int port) {
    try {
      return completed(() -> tls.getSocketFactory().createSocket("127.0.0.1", port));
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  /** Listens for one connection for each suite, and returns the suites that were taken. */
  private static FutureTask<List<String>> offerSuitesAt(int port) throws IOException {
    ServerSocket server =
        tls.getServerSocketFactory().createServerSocket(port, 50, InetAddress.getLoopbackAddress());
    server.setSoTimeout(30_000);
    FutureTask<List<String>> taken =
        new FutureTask<>(
            () -> {
              try (server) {
                return completed(server::accept);
              }
            });
    new Thread(taken, "offering suites").start();
    return taken;
  }

  /** Tries each suite on a connection of its own. */
  private static List<String> completed(Callable<Socket> connections) throws Exception {
    List<String> completed = new ArrayList<>();
    for (String suite : SUITES) {
      try (SSLSocket socket = (SSLSocket) connections.call()) {
        socket.setEnabledCipherSuites(new String[] {suite});
        socket.setSoTimeout(30_000);
        socket.startHandshake();
        completed.add(suite);
      } catch (SSLException | SocketException e) {
        // The handshake was refused.
      }
    }
    return completed;
  }

  static List<Arguments> options() {
    return List.of(
        Arguments.of("", "", SUITES),
        Arguments.of("TLSv1.3", "", List.of(AES128, AES256)),
        Arguments.of("all-TLSv1.2", "", List.of(AES128, AES256)),
        Arguments.of("all", "HIGH:!aNULL:!SHA1:@STRENGTH", List.of(AES256, OLD_AES256)),
        Arguments.of("ALL", "EECDH+ECDSA+AESGCM", List.of(AES256, OLD_AES256)),
        Arguments.of("", "ECDHE+aRSA", List.of(AES256)),
        Arguments.of("", "ECDHE+AESGCM:!ECDHE-ECDSA-AES256-GCM-SHA384", List.of(AES256)),
        Arguments.of("", AES256 + "," + OLD_AES128, List.of(AES256, OLD_AES128)),
        Arguments.of(
            "TLSv1.1+TLSv1.2",
            AES128 + ",DES-CBC3-SHA:ECDHE-ECDSA-AES256-GCM-SHA384",
            List.of(OLD_AES256)));
  }

  private static String[] options(String bundle, String protocols, String ciphers) {
    return Stream.of("enabled-protocols=" + protocols, "ciphers=" + ciphers)
        .filter(option -> !option.endsWith("="))
        .map(option -> PEM + bundle + ".options." + option)
        .toArray(String[]::new);
  }

  private static ApplicationContextRunner memberWithBundle(
      Path data, int clientPort, int peerPort) {
    return withBundles(Contexts.member(data))
        .withPropertyValues(
            "balsa.member.listen-client-urls=https://127.0.0.1:" + clientPort,
            "balsa.member.listen-peer-urls=https://127.0.0.1:" + peerPort,
            "balsa.member.ssl.bundle=pem",
            "balsa.member.peer-ssl.bundle=pem");
  }

  @ParameterizedTest
  @MethodSource("options")
  void aMemberObeysTheOptionsOnBothPortsAndTowardsItsPeers(
      String protocols, String ciphers, List<String> expected, @TempDir Path data)
      throws Exception {
    int clientPort = Ports.free();
    int peerPort = Ports.free();
    int otherPort = Ports.free();
    FutureTask<List<String>> whileStarting = offerSuitesAt(otherPort);
    memberWithBundle(data, clientPort, peerPort)
        .withPropertyValues(options("pem", protocols, ciphers))
        .withPropertyValues(
            "balsa.member.name=a",
            "balsa.member.initial-cluster=a=https://127.0.0.1:%d,b=https://127.0.0.1:%d"
                .formatted(peerPort, otherPort))
        .run(
            member -> {
              assertThat(member).hasNotFailed();
              assertThat(acceptedBy(clientPort)).isEqualTo(expected);
              assertThat(acceptedBy(peerPort)).isEqualTo(expected);
              assertThat(whileStarting.get()).isEqualTo(expected);
              assertThat(offerSuitesAt(otherPort).get()).isEqualTo(expected);
            });
  }

  @Test
  void aMemberWithAnRsaKeyReachesAPeerWithAnEcKey(@TempDir Path own) throws Exception {
    TestIdentity rsa = ca.leaf("rsa", "RSA");
    TestIdentity.writePem(own.resolve("rsa.pem"), rsa);
    rsa.writeKey(own.resolve("rsa.key"));
    int peerPort = Ports.free();
    int otherPort = Ports.free();
    FutureTask<List<String>> taken = offerSuitesAt(otherPort);
    memberWithBundle(own.resolve("data"), Ports.free(), peerPort)
        .withPropertyValues(options("pem", "TLSv1.2", "ECDHE+AESGCM"))
        .withPropertyValues(
            PEM + "pem.keystore.certificate=file:" + own.resolve("rsa.pem"),
            PEM + "pem.keystore.private-key=file:" + own.resolve("rsa.key"),
            "balsa.member.name=a",
            "balsa.member.initial-cluster=a=https://127.0.0.1:%d,b=https://127.0.0.1:%d"
                .formatted(peerPort, otherPort))
        .run(_ -> assertThat(taken.get()).containsExactly(OLD_AES256));
  }

  @ParameterizedTest
  @MethodSource("options")
  void aClientObeysTheOptionsOfABundleWithoutAKey(
      String protocols, String ciphers, List<String> expected) throws Exception {
    int port = Ports.free();
    withBundles(Contexts.client("https://127.0.0.1:" + port))
        .withPropertyValues(options("trust", protocols, ciphers))
        .withPropertyValues("balsa.client.ssl.bundle=trust", "balsa.client.request-timeout=3s")
        .run(
            client -> {
              FutureTask<List<String>> taken = offerSuitesAt(port);
              while (!taken.isDone()) {
                assertThatThrownBy(() -> client.getBean(BalsaStore.class).get("k"))
                    .isInstanceOf(RuntimeException.class);
              }
              assertThat(taken.get()).isEqualTo(expected);
            });
  }

  @Test
  void aMemberServesItsClientsAndFollowsAnUpdateOfTheOptions(@TempDir Path data) {
    int clientPort = Ports.free();
    int peerPort = Ports.free();
    memberWithBundle(data, clientPort, peerPort)
        .withPropertyValues(options("pem", "TLSv1.2", ""))
        .run(
            member -> {
              withBundles(Contexts.client("https://127.0.0.1:" + clientPort))
                  .withPropertyValues(options("pem", "", OLD_AES128))
                  .withPropertyValues("balsa.client.ssl.bundle=pem")
                  .run(client -> client.getBean(BalsaStore.class).put("k", "v"));

              SslBundle old = member.getBean(SslBundles.class).getBundle("pem");
              SslOptions options = SslOptions.of(new String[] {AES256}, null);
              member
                  .getBean(SslBundleRegistry.class)
                  .updateBundle("pem", SslBundle.of(old.getStores(), old.getKey(), options));

              until(() -> acceptedBy(clientPort).equals(List.of(AES256)));
              until(() -> acceptedBy(peerPort).equals(List.of(AES256)));
            });
  }

  @ParameterizedTest
  @CsvSource({
    "TLSv1.1, '', 'options.enabled-protocols: found [TLSv1.1]'",
    "'', AES128, 'options.ciphers: found [AES128]'",
    "'', HIGH:!AES256, 'excludes a group of modern suites'",
    "'', ECDHE-ECDSA-AES128-SHA:!SHA1, 'found [ECDHE-ECDSA-AES128-SHA, !SHA1]'",
    "TLSv1.3, " + OLD_AES128 + ", 'found [" + OLD_AES128 + "], expected at least one of [TLS_AES'",
    "TLSv1.2, " + AES128 + ", 'found [" + AES128 + "]'",
    "'', ECDHE-RSA-AES128-GCM-SHA256, 'found [ECDHE-RSA-AES128-GCM-SHA256]'" // The key is EC.
  })
  void optionsThatAllowNoConnectionFailTheStart(String protocols, String ciphers, String reason) {
    memberWithBundle(dir.resolve("unused"), Ports.free(), Ports.free())
        .withPropertyValues(options("pem", protocols, ciphers))
        .run(
            context ->
                assertThat(context)
                    .getFailure()
                    .hasMessageContainingAll("balsa.member.ssl.bundle", "'pem'", reason));
  }

  @Test
  void theManualsExampleWorks(@TempDir Path etc) throws Exception {
    ca.leaf("app", 90).writeStore(etc.resolve("keystore.p12"), PASSWORD);
    TestIdentity.write(
        etc.resolve("truststore.p12"), TestIdentity.trustStore("PKCS12", ca), "other");
    String example =
        Files.readString(Path.of("src/test/resources/io/balsa/examples/tls.properties"));

    withBundles(Contexts.member(etc.resolve("data")))
        .withPropertyValues(example.replace("/etc/app", etc.toString()).split("\n"))
        .withPropertyValues(
            "KEYSTORE_PASSWORD=" + PASSWORD,
            "TRUSTSTORE_PASSWORD=other",
            "balsa.member.listen-peer-urls=https://127.0.0.1:" + Ports.free())
        .run(context -> assertThat(context).hasSingleBean(BalsaMember.class));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          none  | two.key.alias=one           | found 'none', expected one of the SSL bundles [pem, trust, two]
          trust | two.key.alias=one           | the SSL bundle 'trust' has no key store
          two   | two.keystore.type=JKS       | the SSL bundle 'two' needs key.alias to choose one of the keys [one, two]
          two   | two.keystore.password=guess | password was incorrect
          pem   | two.key.alias=one           | the supplied certificate needs an https URL
          """)
  void aBundleThatCannotServeFailsTheStart(String bundle, String property, String reason) {
    withBundles(Contexts.member(dir.resolve("unused")))
        .withPropertyValues("balsa.member.ssl.bundle=" + bundle, JKS + property)
        .run(
            context ->
                assertThat(context)
                    .getFailure()
                    .hasMessageContainingAll("balsa.member", reason)
                    .hasMessageNotContainingAny(PASSWORD, "guess"));
  }
}
