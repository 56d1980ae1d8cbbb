package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsTest {
  @TempDir Path directory;
  private Path file;

  @BeforeEach
  void nameFile() {
    file = directory.resolve("balsa.yaml");
  }

  @Test
  void flagsWinOverVariablesOverTheFileOverDefaults() throws Exception {
    write("name: file\ninitial-cluster-token: file\nlog-level: warn\n");

    MemberConfig config =
        MemberConfig.of(
            Settings.of(
                Map.of(Flag.NAME, "flag"),
                Map.of(
                    "BALSA_CONFIG_FILE", file.toString(),
                    "BALSA_NAME", "variable",
                    "BALSA_INITIAL_CLUSTER_TOKEN", "variable")));

    assertThat(config.name()).isEqualTo("flag");
    assertThat(config.initialCluster().token()).isEqualTo("variable");
    assertThat(config.process().logLevel()).isEqualTo(ProcessConfig.LogLevel.WARN);
    assertThat(config.timing().heartbeatMillis()).isEqualTo(100);
  }

  /** Written out, the list would have 40 billion characters. */
  @Test
  void refusesAListThatAliasesMakeTooLong() throws Exception {
    write("founders: [&a " + "x".repeat(200_000) + ", *a".repeat(200_000) + "]\n");

    assertThatThrownBy(this::read)
        .isInstanceOf(BadSettingException.class)
        .hasMessageContaining("founders: must be no longer than 1048576 characters");
  }

  @Test
  void takesValuesOfTheFileAsTheyAreWritten() throws Exception {
    write(
        """
        # comments, quotes and lists
        name: 0123
        listen-client-urls: [http://127.0.0.1:1, "http://127.0.0.1:2"]
        advertise-client-urls:
          - http://127.0.0.1:1
        pre-vote: false
        heartbeat-interval: 50
        """);

    MemberConfig config = read();

    assertThat(config.name()).isEqualTo("0123");
    assertThat(config.listenClientUrls()).hasToString("[http://127.0.0.1:1, http://127.0.0.1:2]");
    assertThat(config.advertiseClientUrls()).hasToString("[http://127.0.0.1:1]");
    assertThat(config.preVote()).isFalse();
    assertThat(config.timing().heartbeatMillis()).isEqualTo(50);
  }

  @Test
  void anEmptyFileSetsNothing() throws Exception {
    write("# nothing\n");

    assertThat(read().name()).isEqualTo("default");
    assertThat(Settings.of(Map.of(Flag.CONFIG_FILE, file.toString()), Map.of()).warnings())
        .containsExactly("the configuration file has no settings file=" + file);
  }

  @Test
  void keysWithoutAValueAreReportedUnlessAnotherSourceHasThem() throws Exception {
    write("name:\ndata-dir: ~\ntrusted-ca-file: ''\n");

    Settings settings =
        Settings.of(Map.of(Flag.CONFIG_FILE, file.toString()), Map.of("BALSA_DATA_DIR", "d"));

    assertThat(settings.warnings())
        .containsExactly(
            "keys without a value keep their defaults file="
                + file
                + " keys=[name, trusted-ca-file]");
  }

  @Test
  void aTildeIsTheHomeDirectory() throws Exception {
    Path home = Path.of(System.getProperty("user.home"));

    assertThat(new Setting("data-dir", "~/balsa/n1", true).path())
        .isEqualTo(home.resolve("balsa/n1"));
    assertThat(new Setting("--data-dir", "~", true).path()).isEqualTo(home);
    assertThat(new Setting("data-dir", "~n1/~", true).path()).isEqualTo(Path.of("~n1/~"));
  }

  @Test
  void variablesOfEtcdComeAfterAllOtherSources() throws Exception {
    write("max-txn-ops: 3\n");

    Settings settings =
        Settings.of(
            Map.of(Flag.NAME, "flag"),
            Map.of(
                "ETCD_CONFIG_FILE", file.toString(),
                "ETCD_NAME", "flag",
                "BALSA_SNAPSHOT_COUNT", "2",
                "ETCD_SNAPSHOT_COUNT", "9",
                "ETCD_MAX_TXN_OPS", "9",
                "ETCD_INITIAL_CLUSTER_TOKEN", "\"mine\"",
                "ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL", "5s",
                "ETCD_DATA_DIR", ""));
    MemberConfig config = MemberConfig.of(settings);

    assertThat(config.limits().snapshotCount()).isEqualTo(2);
    assertThat(config.limits().txnOpsMax()).isEqualTo(3);
    assertThat(config.initialCluster().token()).isEqualTo("mine");
    assertThat(config.timing().watchProgressMillis()).isEqualTo(5_000);
    assertThat(settings.etcdVariables())
        .containsExactly(
            "ETCD_CONFIG_FILE",
            "ETCD_INITIAL_CLUSTER_TOKEN",
            "ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL");
    assertThat(settings.warnings())
        .containsExactly(
            "overridden environment variable name=ETCD_SNAPSHOT_COUNT by=BALSA_SNAPSHOT_COUNT",
            "overridden environment variable name=ETCD_MAX_TXN_OPS by=" + file + ":1: max-txn-ops");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ETCD_CLIENT_CERT_AUTH", "ETCD_PEER_CLIENT_CERT_AUTH", "ETCD_AUTO_TLS",
        "ETCD_CLIENT_CRL_FILE", "ETCD_FORCE_NEW_CLUSTER", "ETCD_DISCOVERY"
      })
  void noGuardAmongTheVariablesOfEtcdIsDropped(String variable) {
    assertThatThrownBy(() -> MemberConfig.of(Settings.of(Map.of(), Map.of(variable, "true"))))
        .isInstanceOf(BadSettingException.class)
        .hasMessageStartingWith(variable + " \"true\": ");
  }

  @Test
  void variablesOfEtcdWithoutEffectAreReportedButForThoseOfAService() throws Exception {
    Settings settings =
        Settings.of(
            Map.of(),
            Map.of(
                "ETCD_MAX_WALS", "5",
                "ETCD_AUTO_TLS", "0",
                "ETCD_DATADIR", "d",
                "ETCDCTL_API", "3",
                "ETCD_PORT", "tcp://10.0.0.1:2379",
                "ETCD_HAZELCAST_PORT", "tcp://10.0.0.1:5701",
                "ETCD_PORT_2379_TCP_ADDR", "10.0.0.1",
                "ETCD_SERVICE_HOST", "10.0.0.1",
                "ETCD_CLIENT_SERVICE_PORT_METRICS", "2381"));

    assertThat(MemberConfig.of(settings).hazelcast()).isEmpty();
    assertThat(settings.ignoredKeys()).containsExactly("ETCD_MAX_WALS");
    assertThat(settings.unknownVariables()).containsExactly("ETCD_DATADIR");
  }

  @Test
  void anEmptyVariableCountsAsAbsent() throws Exception {
    Settings settings = Settings.of(Map.of(), Map.of("BALSA_NAME", ""));

    assertThat(MemberConfig.of(settings).name()).isEqualTo("default");
  }

  @Test
  void aVariableMayHaveQuotesAndSpaceAroundIt() throws Exception {
    Settings settings =
        Settings.of(
            Map.of(),
            Map.of(
                "BALSA_NAME", "\"n1\"",
                "BALSA_LOG_LEVEL", "'warn'",
                "BALSA_INITIAL_CLUSTER_TOKEN", "\"mine\"",
                "BALSA_MAX_TXN_OPS", "7\r\n",
                "BALSA_INITIAL_CLUSTER", "\"\""));
    MemberConfig config = MemberConfig.of(settings);

    assertThat(config.name()).isEqualTo("n1");
    assertThat(config.process().logLevel()).isEqualTo(ProcessConfig.LogLevel.WARN);
    assertThat(config.limits().txnOpsMax()).isEqualTo(7);
    // Part of the ids of clusters that were founded with it.
    assertThat(config.initialCluster().token()).isEqualTo("\"mine\"");
  }

  /** Kubernetes sets it in each pod beside a service named balsa-hazelcast. */
  @Test
  void theVariableOfAServiceIsNoSetting() throws Exception {
    Settings settings =
        Settings.of(Map.of(), Map.of("BALSA_HAZELCAST_PORT", "tcp://10.0.0.6:5701"));

    assertThat(MemberConfig.of(settings).hazelcast()).isEmpty();
    assertThat(settings.unknownVariables()).containsExactly("BALSA_HAZELCAST_PORT");
  }

  @Test
  void reportsVariablesThatAreNoSettings() throws Exception {
    Settings settings =
        Settings.of(
            Map.of(),
            Map.of(
                "BALSA_PORT", "tcp://10.0.0.1", "BALSA_NAM", "x", "PATH", "x", "BALSA_NAME", ""));

    assertThat(settings.unknownVariables()).containsExactly("BALSA_NAM", "BALSA_PORT");
  }

  @Test
  void keysWithoutAValueCountAsAbsent() throws Exception {
    write("name:\ndata-dir: ~\ninitial-cluster: ''\ncors: null\nlisten-peer-urls: []\n");

    MemberConfig config = read();

    assertThat(config.name()).isEqualTo("default");
    assertThat(config.dataDir()).isEqualTo(Path.of("./balsa-data"));
    assertThat(config.initialCluster().members()).hasSize(1);
  }

  @Test
  void aFileOfEtcdNamesAMemberHereToo() throws Exception {
    write(
        """
        name: infra0
        wal-dir:
        quota-backend-bytes: 0
        max-wals: 5
        feature-gates: InitialCorruptCheck=true
        experimental-initial-corrupt-check: true
        compact-hash-check-time: 1m
        proxy: 'off'
        client-transport-security:
          cert-file:
          client-cert-auth: false
          auto-tls: false
        peer-transport-security:
        force-new-cluster: false
        log-outputs: [stderr]
        """);
    Settings settings = Settings.of(Map.of(Flag.CONFIG_FILE, file.toString()), Map.of());

    assertThat(MemberConfig.of(settings).name()).isEqualTo("infra0");
    assertThat(settings.ignoredKeys())
        .containsExactly(
            "max-wals",
            "feature-gates",
            "experimental-initial-corrupt-check",
            "compact-hash-check-time",
            "log-outputs");
  }

  @Test
  void sectionsForCertificatesAreThoseOfEtcd() throws IOException {
    write("client-transport-security:\n  cert-file: a.pem\n");
    assertRefused(file + ":2: cert-file \"a.pem\": needs an https URL in --listen-client-urls");

    write("peer-transport-security:\n  allowed-cn: n1\n");
    assertRefused(file + ":2: peer-cert-allowed-cn \"n1\": needs --peer-trusted-ca-file");

    write("client-transport-security:\n  name: n1\n");
    assertThatThrownBy(this::read)
        .hasMessageContaining("unknown key \"name of client-transport-security\"");
  }

  @Test
  void refusesWhatEtcdWouldDoAndBalsaCannot() throws IOException {
    write("force-new-cluster: true\n");
    assertRefused(
        file
            + ":1: force-new-cluster \"true\": is an etcd setting that Balsa does not support: use balsa recover");

    write("client-transport-security: {auto-tls: true}\n");
    assertThatThrownBy(this::read).hasMessageContaining(": auto-tls \"true\": is an etcd setting");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsAFileAsWindowsSavesIt(String charset) throws Exception {
    for (String mark : List.of("", "\uFEFF")) {
      Files.writeString(
          file,
          mark + "name: n1\r\n# Z\u00fcrich\r\nlog-level: warn\r\n",
          Charset.forName(charset));

      MemberConfig config = read();

      assertThat(config.name()).isEqualTo("n1");
      assertThat(config.process().logLevel()).isEqualTo(ProcessConfig.LogLevel.WARN);
    }
  }

  @Test
  void refusesBadValuesWithFileLineAndKey() throws IOException {
    write("name: n1\n\nheartbeat-interval: fast\n");

    assertRefused(
        file
            + ":3: heartbeat-interval \"fast\":"
            + " must be a duration from 1ms to 10s such as 500ms, 7s, 30m, 1h or 1d, or a whole"
            + " number of milliseconds");
  }

  @Test
  void refusesUnknownKeys() throws IOException {
    write("electon-timeout: 1000\n");
    assertRefused(file + ":1: unknown key \"electon-timeout\": did you mean election-timeout?");

    write("discovery-srv-domain: x\n");
    assertRefused(
        file
            + ":1: unknown key \"discovery-srv-domain\":"
            + " the keys are the flags of the server without the dashes");

    write("nmae: n1\nfrobnicate: 1\n");
    assertRefused(
        file
            + ":1: unknown key \"nmae\": did you mean name?; "
            + file
            + ":2: unknown key \"frobnicate\": the keys are the flags of the server without the"
            + " dashes");

    write("config-file: other.yaml\n");
    assertThatThrownBy(this::read).hasMessageContaining("unknown key \"config-file\"");
  }

  @Test
  void refusesWhatIsNoSimpleMapping() throws IOException {
    write("name: a\nname: b\n");
    assertRefused(file + ":2: name \"b\": must be given once");

    write("name: {a: b}\n");
    assertRefused(file + ":1: name: must be a value or a list of values, not a mapping");

    write("name: [[a]]\n");
    assertRefused(file + ":1: name: must be a list of plain values");

    write("[a]: b\n");
    assertRefused(file + ":1: a key must be a word");

    write("- name\n");
    assertRefused("--config-file \"" + file + "\": must be a mapping of keys to values");
  }

  @Test
  void refusesWhatIsNoYaml() throws IOException {
    write("name: [a\nlog-level: info\n");
    assertThatThrownBy(this::read)
        .isInstanceOf(BadSettingException.class)
        .hasMessageStartingWith("--config-file \"" + file + "\": must be YAML: line ")
        .message()
        .doesNotContain("\n");

    write("a: 1\n---\nb: 2\n");
    assertThatThrownBy(this::read).hasMessageContaining("must be YAML");

    write("name: \"\\q\"\n\u0001");
    assertThatThrownBy(this::read).hasMessageContaining("must be YAML");

    for (String escape : List.of("\\x", "\\u12", "\\U00ffffff", "\\Uffffffff")) {
      write("name: \"" + escape);
      assertThatThrownBy(this::read)
          .isInstanceOf(BadSettingException.class)
          .hasMessageContaining("must be YAML");
    }

    Files.write(file, new byte[] {'n', ':', '\n', (byte) 0xfc, 'b'});
    assertThatThrownBy(this::read)
        .hasMessageEndingWith("must be in UTF-8 or UTF-16, but line 2 is not");

    Files.write(file, new byte[(1 << 20) + 1]);
    assertThatThrownBy(this::read).hasMessageContaining("must be no larger than 1048576 bytes");
  }

  @Test
  void survivesYamlThatIsMeantToDoHarm() throws IOException {
    write("name: " + "[".repeat(5_000));
    assertThatThrownBy(this::read).isInstanceOf(BadSettingException.class);

    write("name: !!javax.script.ScriptEngineManager [a]\n");
    assertThatThrownBy(this::read).isInstanceOf(BadSettingException.class);

    write("name: &a [*a]\n");
    assertThatThrownBy(this::read).isInstanceOf(BadSettingException.class);
  }

  private void write(String yaml) throws IOException {
    Files.writeString(file, yaml);
  }

  private MemberConfig read() throws BadSettingException {
    return MemberConfig.of(Settings.of(Map.of(Flag.CONFIG_FILE, file.toString()), Map.of()));
  }

  private void assertRefused(String line) {
    assertThatThrownBy(this::read).isInstanceOf(BadSettingException.class).hasMessage(line);
  }
}
