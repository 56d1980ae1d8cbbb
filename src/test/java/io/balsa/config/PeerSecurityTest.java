package io.balsa.config;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kit.Seed;
import io.balsa.kit.TestAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PeerSecurityTest {
  private static final String SECRET = "hush-0123456789-0123456789-0123456789";
  private static final String CERTIFICATE = " peer-cert-file=@/n.pem peer-key-file=@/n.key";
  private static final String AUTHORITY = " peer-trusted-ca-file=@/ca.pem";
  private static final String HTTP = " listen-peer-urls=http://10.0.0.1:2380";
  private static final String HTTPS = " listen-peer-urls=https://10.0.0.1:2380";
  private static final String MANAGED = "membership=managed seeds=10.0.0.2";

  @TempDir static Path directory;

  @BeforeAll
  static void makeCertificates() throws Exception {
    new TestAuthority(directory, "ca").issue("n");
  }

  /** Parses {@code key=value} pairs, in which {@code @} stands for the test's directory. */
  private static Settings settings(String words) throws BadSettingException {
    Map<Flag, String> flags = new EnumMap<>(Flag.class);
    for (String word : words.split(" +", -1)) {
      String[] parts = word.split("=", 2);
      flags.put(Flag.ofKey(parts[0]).orElseThrow(), parts[1].replace("@", directory.toString()));
    }
    return Settings.of(flags, Map.of());
  }

  private static MemberConfig config(String words) throws BadSettingException {
    return MemberConfig.of(settings(words));
  }

  @Test
  void readsAFileAsAnyEditorSavesIt() throws Exception {
    Random random = Seed.random(PeerSecurityTest.class);
    List<String> breaks = List.of("\n", "\r\n", "\n\n", " \r\n\r\n\t", ",", " , ");
    for (int round = 0; round < 100; round++) {
      List<String> secrets = new ArrayList<>();
      StringBuilder text = new StringBuilder(random.nextBoolean() ? "\uFEFF" : "");
      for (int i = random.nextInt(3); i >= 0; i--) {
        byte[] bytes = new byte[32];
        random.nextBytes(bytes);
        secrets.add(Base64.getEncoder().encodeToString(bytes));
        text.append(secrets.get(secrets.size() - 1));
        text.append(i > 0 || random.nextBoolean() ? breaks.get(random.nextInt(breaks.size())) : "");
      }
      Files.writeString(directory.resolve("secret"), text, random.nextBoolean() ? UTF_8 : UTF_16LE);

      assertThat(SecretSetting.read(settings("cluster-secret-file=@/secret")).current())
          .isEqualTo(secrets);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "cluster-secret=hush | --cluster-secret: the secret must have at least 32 random"
            + " characters; make one with \"openssl rand -base64 32\"",
        "cluster-secret=" + SECRET + ",hush | secret 2 must have at least 32",
        "cluster-secret=, | must have 1 to 8 secrets, not 0",
        "cluster-secret-file=@/none | there is no such file; make a secret with",
        "cluster-secret-file=hush567890123456789012345678901234567890123= | \"(a secret)\"",
        "cluster-secret-file=@/n.pem cluster-secret=" + SECRET + " | cannot be combined with",
        "cluster-secret=" + SECRET + CERTIFICATE + " | cannot be combined with --cluster-secret",
        "cluster-secret=" + SECRET + HTTPS + " | must be http with --cluster-secret",
        "peer-client-cert-file=@/n.pem peer-client-key-file=@/n.key | needs --peer-cert-file",
        MANAGED + HTTP + " | set cluster-secret-file or cluster-secret to the output of",
        MANAGED + HTTPS + CERTIFICATE + " | with peer-trusted-ca-file, or accept that with",
        MANAGED + HTTP + CERTIFICATE + AUTHORITY + " | use an https peer URL",
      })
  void refuses(String words, String reason) {
    assertThatThrownBy(() -> config(words))
        .isInstanceOf(BadSettingException.class)
        .hasMessageContaining(reason)
        .hasMessageNotContaining("hush");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cluster-secret: hush\ncluster-secret: hush",
        "cluster-secret: *hush",
        "cluster-secret: !hush!x y",
        "cluster-secret: \"hush",
        "cluster-secret=hush",
        "keystore-password: hush\nkeystore-password: hush",
      })
  void quotesNoSecretFromABadYamlFile(String yaml) throws Exception {
    Files.writeString(directory.resolve("bad.yaml"), yaml);

    assertThatThrownBy(() -> settings("config-file=@/bad.yaml"))
        .isInstanceOf(BadSettingException.class)
        .hasMessageNotContaining("hush");
  }

  @Test
  void printsNoSecret() throws Exception {
    Settings flags = settings("cluster-secret=" + SECRET);
    List<Settings> sources =
        List.of(
            flags,
            Settings.of(Map.of(), Map.of("BALSA_CLUSTER_SECRET", SECRET)),
            Settings.embedded(Map.of(Flag.CLUSTER_SECRET, SECRET)));

    assertThat(MemberConfig.of(flags).toString()).contains("secrets=1").doesNotContain("hush");
    assertThat(sources)
        .allSatisfy(
            each -> assertThat(each.get(Flag.CLUSTER_SECRET).toString()).doesNotContain("hush"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "name=loopback |",
        "membership=managed seeds=localhost:2380 |",
        "name=n" + HTTP + " | anyone who reaches the peer port",
        "name=n" + HTTPS + CERTIFICATE + " | anyone who reaches the peer port",
        "name=n" + CERTIFICATE + AUTHORITY + " | plain text despite its certificate",
        "insecure-peers=true" + HTTP + " |",
        MANAGED + HTTP + " insecure-peers=true |",
        MANAGED + HTTP + " cluster-secret=" + SECRET + " |",
        MANAGED + HTTPS + CERTIFICATE + AUTHORITY + " |",
      })
  void warnsOfAnOpenPortUnlessThatIsAccepted(String words, String warning) throws Exception {
    PeerSecurity security = config(words).peerSecurity();

    if (warning == null) {
      assertThat(security.exposure()).isEmpty();
    } else {
      assertThat(security.exposure().orElseThrow()).contains(warning);
    }
  }

  @Test
  void readsTheClientCertificateFromEtcdsSection() throws Exception {
    Path pem = directory.resolve("n.pem");
    Files.writeString(
        directory.resolve("etcd.yaml"),
        "peer-transport-security:\n  client-cert-file: "
            + pem
            + "\n  client-key-file: "
            + directory.resolve("n.key"));

    MemberConfig config = config("config-file=@/etcd.yaml" + HTTPS + CERTIFICATE);

    assertThat(config.peerTls().orElseThrow().clientFiles().orElseThrow().certificate())
        .hasToString(pem.toString());
  }
}
