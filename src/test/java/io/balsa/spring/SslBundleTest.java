package io.balsa.spring;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.kit.Http;
import io.balsa.kit.LogLines;
import io.balsa.kit.Ports;
import io.balsa.kit.TestIdentity;
import io.balsa.net.Certificates;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@Tag("extended")
class SslBundleTest {
  private static final String PASSWORD = "s3cret";
  private static final String JKS = "spring.ssl.bundle.jks.";
  private static final String PEM = "spring.ssl.bundle.pem.";

  @TempDir static Path dir;
  private static TestIdentity ca;

  @BeforeAll
  static void issue() throws Exception {
    ca = TestIdentity.root("ca", 900);
    TestIdentity one = ca.leaf("one", 90);
    TestIdentity.writePem(dir.resolve("ca.pem"), ca);
    TestIdentity.writePem(dir.resolve("one.pem"), one);
    one.writeKey(dir.resolve("one.key"));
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
