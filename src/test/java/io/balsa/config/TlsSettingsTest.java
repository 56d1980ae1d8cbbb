package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kit.TestIdentity;
import io.balsa.net.TlsSource;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsSettingsTest {
  private static final String HTTPS = "https://127.0.0.1:2379";
  private static final String PASSWORD = "s3cret";

  @TempDir static Path dir;
  private static TestIdentity leaf;
  private static KeyStore trusted;
  private static String keys;
  private static String trust;

  @BeforeAll
  static void issue() throws Exception {
    TestIdentity root = TestIdentity.root("root", 90);
    leaf = root.leaf("leaf", 30);
    trusted = TestIdentity.trustStore("PKCS12", root);
    keys = leaf.writeStore(dir.resolve("keys.p12"), PASSWORD).toString();
    trust = TestIdentity.write(dir.resolve("trust.p12"), trusted, PASSWORD).toString();
  }

  @Test
  void theConfigurationShowsNoPassword() throws Exception {
    Settings settings =
        settings(
            Map.of(
                Flag.PEER_CERT_FILE, keys,
                Flag.PEER_KEYSTORE_PASSWORD, PASSWORD,
                Flag.PEER_TRUSTED_CA_FILE, trust,
                Flag.PEER_TRUSTSTORE_PASSWORD, PASSWORD));

    assertThat(TlsSettings.ofPeers(settings).toString())
        .contains(keys, trust)
        .doesNotContain(PASSWORD);
  }

  @Test
  void aRefusalNamesTheFileAndThePasswordsFlag() {
    assertRefused(
        Map.of(Flag.CERT_FILE, keys),
        "--cert-file \"" + keys + "\": is a key store that needs a password (--keystore-password)");
    assertRefused(
        Map.of(
            Flag.CERT_FILE, keys,
            Flag.KEYSTORE_PASSWORD, PASSWORD,
            Flag.TRUSTED_CA_FILE, keys,
            Flag.TRUSTSTORE_PASSWORD, "guess"),
        "--trusted-ca-file \""
            + keys
            + "\": cannot be opened: the password is wrong (--truststore-password)");
  }

  @Test
  void aSuppliedCertificateExcludesFiles() {
    for (Flag flag : new Flag[] {Flag.CERT_FILE, Flag.KEY_FILE}) {
      assertThatThrownBy(() -> TlsSettings.ofClients(supplied(Map.of(flag, keys))))
          .hasMessage(flag.option() + " \"" + keys + "\": cannot be combined with the key");
    }
  }

  @Test
  void aSuppliedTrustStoreRequiresClientCertificatesUnlessThatIsTurnedOff() throws Exception {
    Settings optedOut = supplied(Map.of(Flag.CLIENT_CERT_AUTH, "false"));

    assertThat(TlsSettings.ofClients(supplied(Map.of())).orElseThrow().authorities()).isNotNull();
    assertThat(TlsSettings.ofClients(optedOut).orElseThrow().authorities()).isNull();
  }

  @Test
  void aSuppliedPeerCertificateMakesTheUrlsOfAManagedMemberHttps() throws Exception {
    ThisHost host =
        new ThisHost() {
          @Override
          Optional<InetAddress> routeTo(InetAddress peer) {
            return Optional.of(peer);
          }
        };
    Settings settings =
        Settings.embedded(Map.of(Flag.MEMBERSHIP, "managed", Flag.SEEDS, "10.1.0.7"))
            .withSupplied(Flag.PEER_CERT_FILE, TlsSource.key("the key", leaf::entry))
            .withSupplied(Flag.PEER_TRUSTED_CA_FILE, TlsSource.trustStore("CAs", () -> trusted));

    assertThat(MemberConfig.of(settings, host, Instant.now()).advertisePeerUrls())
        .containsExactly("https://10.1.0.7:2380");
  }

  private static Settings supplied(Map<Flag, String> flags) throws Exception {
    return settings(flags)
        .withSupplied(Flag.CERT_FILE, TlsSource.key("the key", leaf::entry))
        .withSupplied(Flag.TRUSTED_CA_FILE, TlsSource.trustStore("the CAs", () -> trusted));
  }

  private static Settings settings(Map<Flag, String> flags) throws Exception {
    Map<Flag, String> all = new EnumMap<>(Map.of(Flag.LISTEN_CLIENT_URLS, HTTPS));
    all.putAll(flags);
    return Settings.of(all, Map.of());
  }

  private static void assertRefused(Map<Flag, String> flags, String message) {
    assertThatThrownBy(() -> TlsSettings.ofClients(settings(flags))).hasMessage(message);
  }
}
