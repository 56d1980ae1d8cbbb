package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kit.TestKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests settings in the forms that Compose files, Helm charts and k3s write for etcd, through every
 * source of settings.
 */
class EtcdFormsTest {
  enum Way {
    FLAGS,
    VARIABLES,
    FILE,
    EMBEDDED
  }

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource
  void aWildcardForClientsBecomesAHostThatTheyCanReach(Way way) throws Exception {
    String wildcard = "advertise-client-urls: http://0.0.0.0:2379";
    String everywhere = "listen-client-urls: http://0.0.0.0:2379";
    String peer = "initial-advertise-peer-urls: http://etcd1:2380";

    assertThat(config(way, wildcard, everywhere, peer).advertiseClientUrls())
        .containsExactly("http://etcd1:2379");
    assertThat(config(way, wildcard, everywhere).advertiseClientUrls())
        .containsExactly("http://127.0.0.1:2379");
    assertThat(
            config(way, wildcard, "listen-client-urls: http://10.0.0.7:2379", peer)
                .advertiseClientUrls())
        .containsExactly("http://10.0.0.7:2379");
  }

  @ParameterizedTest
  @EnumSource
  void onlyASoleFounderMayAdvertiseAWildcardToPeers(Way way) throws Exception {
    String wildcard = "initial-advertise-peer-urls: http://0.0.0.0:2380";

    assertThat(
            config(way, wildcard, "initial-cluster: default=http://0.0.0.0:2380")
                .advertisePeerUrls())
        .containsExactly("http://127.0.0.1:2380");
    assertThatThrownBy(
            () -> config(way, wildcard, "initial-cluster: default=http://a:1,b=http://b:1"))
        .hasMessageEndingWith("must be an address that others can reach, not http://0.0.0.0:2380");
  }

  @ParameterizedTest
  @EnumSource
  void aCommaAtEitherEndOfAListChangesNothing(Way way) throws Exception {
    String founders = "default=http://127.0.0.1:2380,b=http://b:1";
    InitialCluster plain = config(way, "initial-cluster: " + founders).initialCluster();

    assertThat(config(way, "initial-cluster: " + founders + ",").initialCluster()).isEqualTo(plain);
    assertThat(config(way, "initial-cluster: ," + founders).initialCluster()).isEqualTo(plain);
    assertThat(config(way, "listen-client-urls: http://h:1,").listenClientUrls())
        .hasToString("[http://h:1]");
  }

  @ParameterizedTest
  @EnumSource
  void loopbackDoesNotHideAnExposedPeerUrl(Way way) throws Exception {
    MemberConfig config =
        config(way, "listen-peer-urls: http://127.0.0.1:2380,http://10.0.0.7:2380");

    assertThat(config.listenPeerUrls())
        .hasToString("[http://10.0.0.7:2380, http://127.0.0.1:2380]");
    assertThat(config.advertisePeerUrls()).containsExactly("http://10.0.0.7:2380");
    assertThat(config.peerSecurity().exposure()).isPresent();
  }

  @ParameterizedTest
  @EnumSource
  void aNumberIsNanosecondsOnlyIfItIsTooLargeForMilliseconds(Way way) throws Exception {
    String progress = "experimental-watch-progress-notify-interval: ";
    String slow = "warning-unary-request-duration: ";
    MemberConfig.Timing nanos = config(way, progress + "5000000000", slow + "3e+08").timing();
    MemberConfig.Timing millis = config(way, progress + "86000000", slow + "600000").timing();

    assertThat(nanos.watchProgressMillis()).isEqualTo(5_000);
    assertThat(nanos.slowRequestMillis()).isEqualTo(300);
    assertThat(millis.watchProgressMillis()).isEqualTo(86_000_000);
    assertThat(millis.slowRequestMillis()).isEqualTo(600_000);
    assertThatThrownBy(() -> config(way, slow + "700000")).hasMessageContaining("a duration from");
  }

  @Test
  void socketOptionsAreIgnoredLikeTheirFlags() throws Exception {
    assertThat(file("socket-options:\n  reuse-address: true\n  reuse-port: true\n").ignoredKeys())
        .containsExactly("socket-reuse-address", "socket-reuse-port");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "name:~one\ncors: '*'",
        "~~name:~~one~\r\n~~cors: '*'~# all\r\n",
        "name: one\ncors:\n~~-~'*'"
      })
  void noBreakSpacesInTheLayoutOfAFileAreSpaces(String yaml) throws Exception {
    MemberConfig config = MemberConfig.of(file(yaml.replace('~', '\u00a0')));

    assertThat(config.name()).isEqualTo("one");
    assertThat(config.web().origins()).containsExactly("*");
  }

  @Test
  void aNoBreakSpaceInAValueIsKeptAndShown() throws Exception {
    assertThat(file("keystore-password: \u00a0a\u00a0").get(Flag.KEYSTORE_PASSWORD).value())
        .isEqualTo("\u00a0a\u00a0");
    assertThatThrownBy(() -> MemberConfig.of(file("name: one\u00a0")))
        .hasMessageContaining("name \"one\\u00a0\"");
  }

  @ParameterizedTest
  @CsvSource({
    "http://127.0.0.1:1, true",
    "'http://localhost:1,http://[::1]:2', true",
    "'http://127.0.0.1:1,http://10.0.0.7:1', false"
  })
  void onlyAMemberOnLoopbackChecksHostsByDefault(String urls, boolean checks) throws Exception {
    assertThat(config(Way.FLAGS, "listen-client-urls: " + urls).web().guardsAgainstRebinding())
        .isEqualTo(checks);
  }

  @ParameterizedTest
  @CsvSource({
    "cipher-suites, TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
    "tls-min-version, TLS1.3",
    "tls-max-version, TLS1.2"
  })
  void aLimitOnTlsIsRefusedOnlyIfAPortHasACertificate(String key, String value) throws Exception {
    String variable = "ETCD_" + key.toUpperCase(Locale.ROOT).replace('-', '_');
    Map<String, Settings> sources =
        Map.of(
            key,
            file(key + ": " + value),
            variable,
            Settings.of(Map.of(), Map.of(variable, value)),
            "--" + key,
            Settings.of(Map.of(), Map.of()).withIgnoredFlags(List.of("--" + key)));
    String keys = TestKeys.make(directory, "n1").toString();

    for (Map.Entry<String, Settings> source : sources.entrySet()) {
      Settings settings = source.getValue();
      assertThat(MemberConfig.of(settings).clientTls()).isEmpty();
      assertThat(settings.ignoredKeys()).containsExactly(source.getKey());

      Map.of(
              Flag.LISTEN_CLIENT_URLS,
              "https://127.0.0.1:1",
              Flag.CERT_FILE,
              keys,
              Flag.KEYSTORE_PASSWORD,
              TestKeys.PASSWORD)
          .forEach((flag, text) -> settings.with(flag, new Setting(flag.option(), text, true)));
      assertThatThrownBy(() -> MemberConfig.of(settings))
          .hasMessageStartingWith(source.getKey() + ": is an etcd setting that Balsa does not");
    }
  }

  private MemberConfig config(Way way, String... lines) throws BadSettingException, IOException {
    Map<Flag, String> flags = new EnumMap<>(Flag.class);
    Map<String, String> variables = new HashMap<>();
    StringBuilder yaml = new StringBuilder();
    for (String line : lines) {
      String[] parts = line.split(": ", 2);
      Flag flag = Flag.ofKey(parts[0]).orElseThrow();
      flags.put(flag, parts[1]);
      variables.put("ETCD_" + flag.name(), parts[1]);
      yaml.append(parts[1].startsWith(",") ? parts[0] + ": '" + parts[1] + "'" : line).append('\n');
    }
    return MemberConfig.of(
        switch (way) {
          case FLAGS -> Settings.of(flags, Map.of());
          case VARIABLES -> Settings.of(Map.of(), variables);
          case FILE -> file(yaml.toString());
          case EMBEDDED -> Settings.embedded(flags);
        });
  }

  private Settings file(String yaml) throws BadSettingException, IOException {
    Path file = Files.writeString(directory.resolve("etcd.yaml"), yaml);
    return Settings.of(Map.of(Flag.CONFIG_FILE, file.toString()), Map.of());
  }
}
