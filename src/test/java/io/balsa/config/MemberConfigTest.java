package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.balsa.config.MemberConfig.Limits;
import io.balsa.config.MemberConfig.PeerTls;
import io.balsa.config.MemberConfig.Timing;
import io.balsa.config.ProcessConfig.LogFormat;
import io.balsa.config.ProcessConfig.LogLevel;
import io.balsa.data.Endpoint;
import io.balsa.discovery.HazelcastOptions;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.ReplicaOptions.AutoCompaction;
import io.balsa.kit.TestKeys;
import io.balsa.net.TlsSources;
import io.balsa.port.SignedTokens;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class MemberConfigTest {
  private static final String THREE =
      "n1=http://127.0.0.1:2380,n2=http://127.0.0.1:22380,n3=http://127.0.0.1:32380";

  @TempDir static Path keys; // Of n1 and n2.
  @TempDir Path directory;

  @BeforeAll
  static void makeKeys() throws Exception {
    TestKeys.makePem(keys, "n1");
    TestKeys.makePem(keys, "n2");
  }

  @Test
  void nothingGivenIsOneDurableMemberOnLoopback() throws Exception {
    MemberConfig config = config();

    assertThat(config.name()).isEqualTo("default");
    assertThat(config.dataDir()).isEqualTo(Path.of("./balsa-data"));
    assertThat(config.listenClientUrls()).hasToString("[http://127.0.0.1:2379]");
    assertThat(config.advertiseClientUrls()).hasToString("[http://127.0.0.1:2379]");
    assertThat(config.listenPeerUrl()).hasToString("http://127.0.0.1:2380");
    assertThat(config.advertisePeerUrls()).hasToString("[http://127.0.0.1:2380]");
    assertThat(config.initialCluster().members())
        .extracting(MemberInfo::name, MemberInfo::peerUrls)
        .containsExactly(tuple("default", List.of("http://127.0.0.1:2380")));
    assertThat(config.isNew()).isTrue();
    assertThat(config.timing()).isEqualTo(new Timing(100, 1_000, 7_000, 600_000, 300, 5_000));
    assertThat(config.limits())
        .isEqualTo(
            new Limits(100_000, 2_147_483_648L, 1_572_864, 128, 268_435_456L, 4_294_967_295L));
    assertThat(config.autoCompaction()).isEqualTo(AutoCompaction.NONE);
    assertThat(config.preVote()).isTrue();
    assertThat(config.leaderPriority()).isEqualTo(50);
    assertThat(config.votersMax()).isEqualTo(Integer.MAX_VALUE);
    assertThat(config.eventBus()).isEqualTo(MemberConfig.EventBus.LOCAL);
    assertThat(config.clientTls()).isEmpty();
    assertThat(config.peerTls()).isEmpty();
    assertThat(config.process())
        .isEqualTo(new ProcessConfig(LogLevel.INFO, LogFormat.TEXT, Optional.empty()));
  }

  @Test
  void theVoterLimitMustLeaveRoomForTheFounders() throws Exception {
    assertThat(limitedTo("3").votersMax()).isEqualTo(3);
    assertThatThrownBy(() -> limitedTo("2"))
        .hasMessage("--max-voters \"2\": must be at least the number of founders, 3");
  }

  private MemberConfig limitedTo(String voters) throws Exception {
    return config(
        "discovery", "hazelcast",
        "founders", "n1,n2,n3",
        "hazelcast-members", "127.0.0.1:5701",
        "max-voters", voters);
  }

  private static AutoCompaction periodic(Duration retention) {
    return new AutoCompaction(AutoCompaction.Mode.PERIODIC, retention.toMillis());
  }

  @Test
  void everyFlagIsTaken() throws Exception {
    MemberConfig config =
        config(
            "name", "n2",
            "data-dir", directory.resolve("a/b").toString(),
            "listen-client-urls", "http://0.0.0.0:22379, http://[::]:22378",
            "advertise-client-urls", "http://balsa-2:22379",
            "listen-peer-urls", "http://0.0.0.0:22380",
            "initial-advertise-peer-urls", "http://127.0.0.1:22380",
            "initial-cluster", THREE,
            "initial-cluster-state", "existing",
            "initial-cluster-token", "mine",
            "heartbeat-interval", "20ms",
            "election-timeout", "0.1s",
            "request-timeout", "1m30s",
            "machine-timeout", "250ms",
            "snapshot-count", "7",
            "quota-backend-bytes", "8GiB",
            "max-request-bytes", "1 MiB",
            "max-txn-ops", "1",
            "experimental-watch-progress-notify-interval", "5s",
            "experimental-warning-unary-request-duration", "1.5s",
            "max-concurrent-streams", "100",
            "listen-metrics-urls", "http://127.0.0.1:22381",
            "history-bytes", "64kib",
            "auto-compaction-mode", "revision",
            "auto-compaction-retention", "1000",
            "pre-vote", "false",
            "leader-priority", "0",
            "event-bus", "clustered",
            "log-level", "debug",
            "log-format", "json",
            "tracing-endpoint", "http://127.0.0.1:4318/",
            "tracing-sample-ratio", "0.25");

    assertThat(config.name()).isEqualTo("n2");
    assertThat(config.dataDir()).isEqualTo(directory.resolve("a/b"));
    assertThat(config.listenClientUrls()).hasToString("[http://0.0.0.0:22379, http://[::]:22378]");
    assertThat(config.advertiseClientUrls()).hasToString("[http://balsa-2:22379]");
    assertThat(config.listenMetricsUrls()).hasToString("[http://127.0.0.1:22381]");
    assertThat(config.listenPeerUrl()).hasToString("http://0.0.0.0:22380");
    assertThat(config.advertisePeerUrls()).hasToString("[http://127.0.0.1:22380]");
    assertThat(config.initialCluster().token()).isEqualTo("mine");
    assertThat(config.initialCluster().members())
        .extracting(MemberInfo::name)
        .containsExactly("n1", "n2", "n3");
    assertThat(config.isNew()).isFalse();
    assertThat(config.timing()).isEqualTo(new Timing(20, 100, 90_000, 5_000, 1_500, 250));
    assertThat(config.limits())
        .isEqualTo(new Limits(7, 8_589_934_592L, 1_048_576, 1, 65_536L, 100));
    assertThat(config.autoCompaction())
        .isEqualTo(new AutoCompaction(AutoCompaction.Mode.REVISION, 1_000));
    assertThat(config.preVote()).isFalse();
    assertThat(config.leaderPriority()).isZero();
    assertThat(config.eventBus()).isEqualTo(MemberConfig.EventBus.CLUSTERED);
    assertThat(config.process().logLevel()).isEqualTo(LogLevel.DEBUG);
    assertThat(config.process().logFormat()).isEqualTo(LogFormat.JSON);
    assertThat(config.process().tracing())
        .contains(new ProcessConfig.Tracing(new Endpoint(false, "127.0.0.1", 4318), 0.25));
  }

  @Test
  void retentionIsInHoursOrADuration() throws Exception {
    assertThat(config("auto-compaction-retention", "2").autoCompaction())
        .isEqualTo(periodic(Duration.ofHours(2)));
    assertThat(config("auto-compaction-retention", "30m").autoCompaction())
        .isEqualTo(periodic(Duration.ofMinutes(30)));
    assertThat(config("auto-compaction-retention", "0").autoCompaction())
        .isEqualTo(AutoCompaction.NONE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "True", "TRUE", "t", "T", "1", "yes", "on"})
  void aSwitchIsOnInTheWordsOfGoAndYaml(String value) throws Exception {
    assertThat(config("pre-vote", value).preVote()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"false", "False", "FALSE", "f", "F", "0", "no", "off"})
  void aSwitchIsOffInTheWordsOfGoAndYaml(String value) throws Exception {
    assertThat(config("pre-vote", value).preVote()).isFalse();
  }

  @Test
  void zeroIsTheDefaultWhereItIsSoInEtcd() throws Exception {
    Limits limits = config("quota-backend-bytes", "0", "snapshot-count", "0").limits();

    assertThat(limits.quotaBytes()).isEqualTo(2_147_483_648L);
    assertThat(limits.snapshotCount()).isEqualTo(100_000);
  }

  @Test
  void numbersAreReadAsTemplatesWriteThem() throws Exception {
    assertThat(config("quota-backend-bytes", "8.589934592e+09").limits().quotaBytes())
        .isEqualTo(8_589_934_592L);
    assertThat(config("quota-backend-bytes", "2Gi").limits().quotaBytes())
        .isEqualTo(2_147_483_648L);
    assertThat(config("snapshot-count", "10_000").limits().snapshotCount()).isEqualTo(10_000);
    assertThat(config("snapshot-count", "10000.0").limits().snapshotCount()).isEqualTo(10_000);
    assertThat(config("auto-compaction-retention", "1h30m0.5s").autoCompaction())
        .isEqualTo(periodic(Duration.ofMillis(5_400_500)));
  }

  @Test
  void aDurationMayHaveAnyNumberOfParts() throws Exception {
    assertThat(config("auto-compaction-retention", "1s".repeat(20_000)).autoCompaction())
        .isEqualTo(periodic(Duration.ofSeconds(20_000)));
    String wrapsToMinutes = "512409557h".repeat(10_000) + "6031h"; // Just above 2^64 ms.
    assertThatThrownBy(() -> config("auto-compaction-retention", wrapsToMinutes))
        .hasMessageContaining("must be a duration");
  }

  @Test
  void wordsAreTakenInAnyCase() throws Exception {
    MemberConfig config =
        config(
            "log-level", "WARN",
            "initial-cluster-state", "Existing",
            "auto-compaction-mode", "Periodic",
            "event-bus", "OFF",
            "auth-token", "Simple",
            "listen-client-urls", "HTTP://LocalHost:2379/");

    assertThat(config.process().logLevel()).isEqualTo(LogLevel.WARN);
    assertThat(config.isNew()).isFalse();
    assertThat(config.eventBus()).isEqualTo(MemberConfig.EventBus.OFF);
    assertThat(config.signedTokens()).isEmpty();
    assertThat(config("log-level", "panic").process().logLevel()).isEqualTo(LogLevel.ERROR);
    assertThat(config("log-format", "console").process().logFormat()).isEqualTo(LogFormat.TEXT);
    assertThat(config.listenClientUrls()).hasToString("[http://localhost:2379]");
  }

  @Test
  void requestTimeoutIsADurationOrMilliseconds() throws Exception {
    assertThat(config("request-timeout", "2500").timing().requestMillis()).isEqualTo(2_500);
    assertThat(config("request-timeout", "500ms").timing().requestMillis()).isEqualTo(500);
    assertThat(config("request-timeout", "2s500ms").timing().requestMillis()).isEqualTo(2_500);
  }

  @Test
  void advertisesTheUrlsItListensOnWhereOthersCanCallThem() throws Exception {
    MemberConfig config =
        config("listen-client-urls", "http://10.0.0.1:1", "listen-peer-urls", "http://10.0.0.1:2");

    assertThat(config.advertiseClientUrls()).hasToString("[http://10.0.0.1:1]");
    assertThat(config.initialCluster().members().get(0).peerUrls())
        .containsExactly("http://10.0.0.1:2");
  }

  @Test
  void takesCertificatesForHttps() throws Exception {
    String cert = keys.resolve("n1.pem").toString();
    String key = keys.resolve("n1.key").toString();
    String ca = keys.resolve("n2.pem").toString();

    MemberConfig config =
        config(
            "listen-client-urls", "https://127.0.0.1:2379",
            "cert-file", cert,
            "key-file", key,
            "listen-peer-urls", "https://127.0.0.1:2380",
            "peer-cert-file", cert,
            "peer-key-file", key,
            "peer-trusted-ca-file", ca,
            "peer-client-cert-auth", "true");

    assertThat(config.clientTls()).contains(new TlsSources(Path.of(cert), Path.of(key), null));
    assertThat(config.peerTls())
        .contains(
            new PeerTls(
                new TlsSources(Path.of(cert), Path.of(key), Path.of(ca)),
                Optional.empty(),
                List.of(),
                List.of()));
  }

  @Test
  void takesTheNamesThatMembersMustShow() throws Exception {
    Path all = directory.resolve("all.pem");
    Files.writeString(
        all, Files.readString(keys.resolve("n1.key")) + Files.readString(keys.resolve("n1.pem")));
    String pem = all.toString();
    String[] tls = {
      "listen-peer-urls", "https://127.0.0.1:2380",
      "peer-cert-file", pem,
      "peer-key-file", pem,
      "peer-trusted-ca-file", pem,
      "peer-cert-allowed-cn", "balsa-1, balsa-2"
    };
    assertThat(config(tls).peerTls().orElseThrow().allowedCommonNames())
        .containsExactly("balsa-1", "balsa-2");

    String[] both = Arrays.copyOf(tls, tls.length + 2);
    both[tls.length] = "peer-cert-allowed-hostname";
    both[tls.length + 1] = "n1.example.org";
    assertThatThrownBy(() -> config(both))
        .hasMessageEndingWith("cannot be combined with --peer-cert-allowed-hostname");
  }

  @Test
  void takesOriginsAsBrowsersSendThem() throws Exception {
    assertThat(config().web().origins()).isEmpty();
    assertThat(config().web().hosts()).isEmpty();
    assertThat(config("cors", "https://Example.org/, http://[::1]:8080").web().origins())
        .containsExactly("https://example.org", "http://[::1]:8080");
    assertThat(config("cors", "*").web().origins()).containsExactly("*");
  }

  static Stream<Arguments> badValues() {
    return Stream.of(
        bad("name", "must be 1 to 128 characters", "", "a b", "a,b", "a=b", "a/b", "a\nb"),
        bad("name", "must be 1 to 128 characters", "\uFFFD", "x".repeat(129), "x".repeat(100_000)),
        bad("data-dir", "must be a path", "", "a\0b", "\uFFFD"),
        bad("data-dir", "must be a writable directory", "/dev/null", "/dev/null/x"),
        bad("listen-client-urls", "must be http://host:port", "", "localhost:2379", "http://h"),
        bad("listen-client-urls", "must be http://host:port", "http://h:1/x", ","),
        bad("listen-client-urls", "must name each URL once", "http://h:1,http://h:1"),
        bad("advertise-client-urls", "must be at most 16 URLs", urls(17)),
        bad("listen-client-urls", "needs --advertise-client-urls", "http://0.0.0.0:2379"),
        bad("listen-client-urls", "needs --cert-file and --key-file", "https://h:1"),
        bad("listen-client-urls", "must use a different port", "http://127.0.0.1:2380"),
        bad("advertise-client-urls", "must be http://host:port", "", "x", "http://h:65536"),
        bad("listen-peer-urls", "must be http://host:port", "", "tcp://h:1"),
        bad("listen-peer-urls", "needs --initial-advertise-peer-urls", "http://[::]:2380"),
        bad("listen-peer-urls", "needs --peer-cert-file and --peer-key-file", "https://h:1"),
        bad("listen-peer-urls", "all http or all https", "http://h:1,https://h:2"),
        bad("listen-peer-urls", "must use a different port", "http://127.0.0.1:2379"),
        bad("listen-peer-urls", "must use a different port", "http://h:1,http://127.0.0.1:2379"),
        bad("initial-advertise-peer-urls", "must be http://host:port", "", "h:1"),
        bad("initial-cluster", "must be name=url", "", "http://h:1", "default"),
        bad("initial-cluster", "each name must be 1 to 128", "=http://h:1", "a b=http://h:1"),
        bad("initial-cluster", "must be http://host:port", "default=", "default=http://h"),
        bad("initial-cluster", "must name this member", "n1=http://127.0.0.1:2380"),
        bad("initial-cluster", "must name each member once", "a=http://h:1,a=http://h:2"),
        bad("initial-cluster", "must not assign a URL to two members", "a=http://h:1,b=http://h:1"),
        bad("initial-cluster", "that others can reach", "default=http://0.0.0.0:1,b=http://h:1"),
        bad("initial-cluster-state", "must be one of new, existing", "", "old", "1"),
        bad("page-writes", "must be true or false", "", "maybe"),
        bad("initial-cluster-token", "must be 1 to 128 characters", "", "a b"),
        bad("discovery", "must be one of static, hazelcast", "", "dns"),
        bad("discovery", "needs --founders", "hazelcast"),
        bad("founders", "needs --discovery hazelcast", "", "n1,n2"),
        bad("hazelcast-join", "needs --discovery hazelcast", "tcp-ip"),
        bad("hazelcast-members", "needs --discovery hazelcast", "h:1"),
        bad("hazelcast-service-dns", "needs --discovery hazelcast", "h"),
        bad("hazelcast-port", "needs --discovery hazelcast", "5701", "x"),
        bad("hazelcast-interface", "needs --discovery hazelcast", "127.0.0.1"),
        bad("hazelcast-config", "needs --discovery hazelcast", "/no/such.xml"),
        bad("heartbeat-interval", "from 1ms to 10s", "", "0", "-1", "1.5", "0.5ms"),
        bad("heartbeat-interval", "from 1ms to 10s", "10001", "9".repeat(40), "١"),
        bad("heartbeat-interval", "must be at least 5 times this", "201"),
        bad("election-timeout", "from 5ms to 50s", "", "abc", "4", "50001", "51s"),
        bad("election-timeout", "must be at least 5 times --heartbeat-interval \"100\"", "499"),
        bad("request-timeout", "must be a duration from 10ms to 600s", "", "abc", "0", "9ms"),
        bad("request-timeout", "must be a duration from 10ms to 600s", "601s", "7 s", "-7s", "7d"),
        bad(
            "listen-metrics-urls",
            "must be http, because metrics are served without TLS",
            "https://127.0.0.1:1"),
        bad(
            "listen-metrics-urls",
            "must not use the client or peer ports",
            "http://127.0.0.2:2379"),
        bad("watch-progress-notify-interval", "must be a duration", "", "abc", "25h"),
        bad("request-timeout", "must be a duration", "999999999h999999999h", "9".repeat(30)),
        bad("snapshot-count", "must be a whole number of entries", "", "-5", "1.5", "x"),
        bad("snapshot-count", "must be a whole number of entries", "1000000001"),
        bad("quota-backend-bytes", "must be a number of bytes", "", "-1", "x", "1023"),
        bad("quota-backend-bytes", "must be a number of bytes", "2GB", "1025GiB", "GiB", "1.5GiB"),
        bad("quota-backend-bytes", "must be a number of bytes", "999999999999999999GiB"),
        bad("max-request-bytes", "must be a number of bytes", "", "0", "33MiB", "1\n0", "abc"),
        bad("warning-unary-request-duration", "must be a duration", "", "-1", "11m", "soon"),
        bad("max-concurrent-streams", "must be a whole number of calls", "0", "4294967296"),
        bad("max-txn-ops", "must be a whole number of operations", "", "0", "100001", "many"),
        bad("memory-budget-bytes", "must be a number of bytes", "", "1", "-1", "half"),
        bad("history-bytes", "must be a number of bytes", "", "1", "2TiB", "256 M iB"),
        bad("auto-compaction-mode", "must be one of periodic, revision", "", "off"),
        bad("auto-compaction-retention", "must be a duration", "", "-1", "1w", "x", "1.h"),
        bad("auto-compaction-retention", "must be a duration", "87841h", "9".repeat(20)),
        bad("leader-priority", "must be a whole number from 0", "", "-1", "101", "high"),
        bad("max-voters", "must be a whole number of voters from 0 to 64", "", "-1", "65"),
        bad("max-voters", "needs --discovery hazelcast", "3"),
        bad("membership", "must be one of manual, managed", "", "auto"),
        bad("seeds", "needs --membership managed", "a"),
        bad("found", "needs --membership managed", "always"),
        bad("min-instances", "needs --membership managed", "3"),
        bad("zone", "needs --membership managed", "a"),
        bad("voter-timeout", "needs --membership managed", "9s"),
        bad("upgrade-delay", "needs --membership managed", "0"),
        bad("restore-from", "needs --membership managed", "backup.db"),
        bad("recover", "needs --membership managed", "1-2-3-4"),
        bad("backup-dir", "must", ""),
        bad("backup-interval", "needs --backup-dir", "1h"),
        bad("backup-keep", "needs --backup-dir", "3"),
        bad("pre-vote", "must be true or false", "", "perhaps", "2", "truee"),
        bad("machines", "must name machines, but", "no.Such", "java.lang.String"),
        bad("machines", "separated by commas", ",", "a.B,,c.D"),
        bad("machine-class-path", "cannot be read", "/no/such.jar"),
        bad("machine-timeout", "must be a duration", "", "0", "11m", "soon"),
        bad("skip-commands", "16 hexadecimal digits", "7", "0123456789abcdeg", "0123456789abcdef0"),
        bad("auth-token", "must be simple, or jwt with", "", "jwt", "simple,ttl=5m"),
        bad("auth-token", "sign-method is one of", "jwt,sign-method=none,pub-key=/etc/passwd"),
        bad("auth-token", "priv-key is needed", "jwt,sign-method=RS256", "jwt,sign-method=HS256"),
        bad("event-bus", "must be one of off, local, clustered", "", "on", "true"),
        bad("cert-file", "needs an https URL in --listen-client-urls", "x.pem"),
        bad("key-file", "needs an https URL in --listen-client-urls", "x.pem"),
        bad("trusted-ca-file", "needs an https URL in --listen-client-urls", "x.pem"),
        bad("client-cert-auth", "must be true or false", "", "maybe"),
        bad("client-cert-auth", "needs --trusted-ca-file", "true"),
        bad("cluster-secret-file", "there is no such file", "x"),
        bad("insecure-peers", "must be true or false", "maybe"),
        bad("peer-client-cert-file", "needs --peer-cert-file", "x.pem"),
        bad("peer-client-key-file", "needs --peer-client-cert-file", "x.pem"),
        bad("peer-cert-file", "there is no such file", "x.pem"),
        bad("peer-key-file", "needs --peer-cert-file", "x.pem"),
        bad("peer-trusted-ca-file", "needs --peer-cert-file", "x.pem"),
        bad("peer-client-cert-auth", "must be true or false", "", "2"),
        bad("peer-client-cert-auth", "needs --peer-trusted-ca-file", "true"),
        bad("peer-cert-allowed-cn", "needs --peer-trusted-ca-file", "n1"),
        bad("peer-cert-allowed-hostname", "needs --peer-trusted-ca-file", "n1"),
        bad("cors", "must be * or origins such as", "", "example.org", "https://a/b", ","),
        bad("host-whitelist", "must be one or more names", "", "a,,b"),
        bad("log-level", "must be one of debug, info, warn, error", "", "trace", "7"),
        bad("tracing-endpoint", "must be http://", "", "127.0.0.1:4318", "http://h:1/v1/traces"),
        bad("tracing-endpoint", "must be one URL", "http://a:1,http://b:1"),
        bad("tracing-sample-ratio", "must be a number from 0 to 1", "", "1.1", "-1", "half"),
        bad("log-format", "must be one of text, json", "", "xml"),
        bad("config-file", "must be a path", "", "\0"),
        bad("config-file", "must be a readable file", "/dev/null", "/"),
        bad("config-file", "there is no such file", "/no/such"));
  }

  private static String urls(int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(port -> "http://h:" + port)
        .collect(Collectors.joining(","));
  }

  private static Arguments bad(String key, String rule, String... values) {
    return Arguments.of(key, rule, List.of(values));
  }

  @ParameterizedTest
  @MethodSource("badValues")
  void refusesABadFlagInOneLineThatNamesFlagValueAndRule(
      String key, String rule, List<String> values) {
    for (String value : values) {
      assertOneLine(
          "--" + key, value, rule, Map.of(Flag.ofKey(key).orElseThrow(), value), Map.of());
    }
  }

  @ParameterizedTest
  @MethodSource("badValues")
  void refusesABadVariableUnderItsOwnName(String key, String rule, List<String> values) {
    Flag flag = Flag.ofKey(key).orElseThrow();
    for (String value : values) {
      if (!value.isEmpty() && value.equals(value.strip())) { // Space around a variable is cut.
        assertOneLine(flag.variable(), value, rule, Map.of(), Map.of(flag.variable(), value));
      }
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = Flag.class,
      mode = EnumSource.Mode.MATCH_NONE,
      names = {
        ".*_(SECRET|PASSWORD)",
        "NODE"
      }) // No message quotes these; manual mode ignores the node.
  void noFlagIsWithoutABadValue(Flag flag) {
    assertThat(badValues()).anyMatch(arguments -> arguments.get()[0].equals(flag.key()));
  }

  @Test
  void refusesWhatContradictsItself() {
    String cert = keys.resolve("n1.pem").toString();
    String key = keys.resolve("n1.key").toString();
    String https = "https://127.0.0.1:2379";

    assertThatThrownBy(() -> config("name", "n2", "initial-cluster", THREE))
        .hasMessage(
            "--listen-peer-urls \"http://127.0.0.1:2380\":"
                + " must be the URL of n2 in --initial-cluster: http://127.0.0.1:22380");
    assertThatThrownBy(
            () ->
                config(
                    "name", "n1",
                    "initial-cluster", THREE,
                    "initial-advertise-peer-urls", "http://127.0.0.1:2380,http://h:2380"))
        .hasMessageStartingWith("--initial-advertise-peer-urls \"http://127.0.0.1:2380,http://h")
        .hasMessageEndingWith("must be the URL of n1 in --initial-cluster: http://127.0.0.1:2380");
    assertThatThrownBy(() -> config("listen-client-urls", https, "cert-file", cert))
        .hasMessage("--cert-file \"" + cert + "\": needs --key-file");
    assertThatThrownBy(() -> config("listen-client-urls", https, "key-file", key))
        .hasMessageEndingWith("needs --cert-file and --key-file for https");
    assertThatThrownBy(() -> config("listen-client-urls", https, "cert-file", key, "key-file", key))
        .hasMessageStartingWith("--cert-file \"" + key)
        .hasMessageEndingWith("cannot be used: there is no CERTIFICATE in it");
    assertThatThrownBy(
            () ->
                config("listen-client-urls", https, "cert-file", cert, "key-file", "/no/such.pem"))
        .hasMessage("--key-file \"/no/such.pem\": there is no such file");
    assertThatThrownBy(
            () ->
                config(
                    "listen-client-urls", https,
                    "cert-file", cert,
                    "key-file", key,
                    "trusted-ca-file", cert,
                    "client-cert-auth", "false"))
        .hasMessage("--client-cert-auth \"false\": must be true with --trusted-ca-file");
    assertThatThrownBy(
            () -> config("auto-compaction-mode", "revision", "auto-compaction-retention", "1h"))
        .hasMessageStartingWith("--auto-compaction-retention \"1h\": must be a whole number")
        .hasMessageContaining("--auto-compaction-mode \"revision\"");
    assertThatThrownBy(() -> config("heartbeat-interval", "300", "election-timeout", "1000"))
        .hasMessage(
            "--election-timeout \"1000\": must be at least 5 times --heartbeat-interval \"300\"");
  }

  /** One line at the start, not one that the first client sees. */
  @Test
  void refusesKeysThatCannotServe() throws Exception {
    String cert = keys.resolve("n1.pem").toString();
    Path key = directory.resolve("bad.key");

    assertKeyRefused(cert, keys.resolve("n2.key"), "is not the key of the certificate " + cert);
    Files.writeString(key, pem("ENCRYPTED PRIVATE KEY", new byte[9]));
    assertKeyRefused(cert, key, "cannot be used: the key in it is encrypted with a password");
    Files.writeString(key, pem("PRIVATE KEY", new byte[9]));
    assertKeyRefused(
        cert, key, "cannot be used: the PRIVATE KEY in it is corrupt or of an unknown kind");
    Files.writeString(
        key,
        pem(
            "PRIVATE KEY",
            KeyPairGenerator.getInstance("Ed25519").generateKeyPair().getPrivate().getEncoded()));
    assertKeyRefused(cert, key, "is not the key of the certificate " + cert);
  }

  private static void assertKeyRefused(String cert, Path key, String rule) {
    assertThatThrownBy(
            () ->
                config(
                    "listen-client-urls",
                    "https://127.0.0.1:2379",
                    "cert-file",
                    cert,
                    "key-file",
                    key.toString()))
        .hasMessage("--key-file \"" + key + "\": " + rule);
  }

  private static String pem(String label, byte[] der) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(label, Base64.getMimeEncoder().encodeToString(der), label);
  }

  @Test
  void tokensAreSignedWithAPrivateKeyAlone() throws Exception {
    Path key = keys.resolve("n1.key");

    SignedTokens tokens =
        config("auth-token", "jwt, sign-method=es256, priv-key=" + key)
            .signedTokens()
            .orElseThrow();

    long now = System.currentTimeMillis() / 1_000;
    String[] token = tokens.sign("u", 1).split("\\.");
    assertThat(decode(token[0]).getString("alg")).isEqualTo("ES256");
    assertThat(decode(token[1]).getLong("exp")).isBetween(now + 300, now + 330); // 5 minutes.
  }

  private static JsonObject decode(String part) {
    return new JsonObject(Buffer.buffer(Base64.getUrlDecoder().decode(part)));
  }

  @Test
  void refusesKeysThatCannotSignTokens() {
    Path key = keys.resolve("n1.key");
    Path other = keys.resolve("n2.pem");

    assertThatThrownBy(() -> config("auth-token", "jwt,sign-method=ES256,pub-key=/no/such"))
        .hasMessage("--auth-token pub-key \"/no/such\": there is no such file");
    assertThatThrownBy(() -> config("auth-token", "jwt,sign-method=RS256,priv-key=" + key))
        .hasMessage("--auth-token priv-key \"" + key + "\": must be a key for RSA, not EC");
    assertThatThrownBy(
            () ->
                config("auth-token", "jwt,sign-method=ES256,priv-key=" + key + ",pub-key=" + other))
        .hasMessage(
            "--auth-token priv-key \"%s\": must belong to --auth-token pub-key \"%s\""
                .formatted(key, other));
  }

  @Test
  void foundersAreNamedAndFoundByHazelcast() throws Exception {
    MemberConfig config = hazelcast("name", "n4", "initial-cluster-token", "mine");

    assertThat(config.initialCluster())
        .isEqualTo(InitialCluster.ofNames("mine", List.of("n1", "n2", "n3")));
    assertThat(config.hazelcast())
        .contains(
            new HazelcastOptions(
                "mine",
                5_701,
                Optional.of("127.0.0.1"),
                Optional.empty(),
                Optional.of(new HazelcastOptions.TcpIp(List.of("127.0.0.1:5701", "h:5702"))),
                false));
    assertThat(config().hazelcast()).isEmpty();
  }

  @Test
  void hazelcastJoinsInOneWay() throws Exception {
    assertThat(bare("hazelcast-join", "multicast").hazelcast().orElseThrow().join())
        .contains(new HazelcastOptions.Multicast());
    assertThat(
            bare("hazelcast-join", "kubernetes", "hazelcast-service-dns", "b.ns.svc.cluster.local")
                .hazelcast()
                .orElseThrow()
                .join())
        .contains(new HazelcastOptions.Kubernetes("b.ns.svc.cluster.local"));
  }

  @Test
  void hazelcastsOwnFileMayLeaveTheJoinToItself() throws Exception {
    Path file = directory.resolve("hazelcast.yaml");
    Files.writeString(file, "hazelcast: {}");

    HazelcastOptions plain =
        bare("hazelcast-config", file.toString(), "hazelcast-interface", "::1")
            .hazelcast()
            .orElseThrow();
    HazelcastOptions overridden =
        bare("hazelcast-config", file.toString(), "hazelcast-members", "h:1")
            .hazelcast()
            .orElseThrow();

    assertThat(plain.configFile()).contains(file);
    assertThat(plain.port()).isEqualTo(HazelcastOptions.PORT_OF_FILE);
    assertThat(plain.join()).isEmpty();
    assertThat(plain.listenAddress()).contains("::1");
    assertThat(overridden.join()).contains(new HazelcastOptions.TcpIp(List.of("h:1")));
  }

  @Test
  void refusesWhatHazelcastCannotBeToldTogether() {
    assertRefused(
        "--initial-cluster", "needs --discovery static", "initial-cluster", THREE, "name", "n1");
    assertRefused(
        "--initial-cluster-state", "needs --discovery static", "initial-cluster-state", "new");
    assertRefused("--founders", "each name must be 1 to 128", "founders", "n1,,n2");
    assertRefused("--founders", "must name each member once: n1", "founders", "n1,n2,n1");
    assertRefused("--hazelcast-members", "must be host:port", "hazelcast-members", "127.0.0.1");
    assertRefused("--hazelcast-members", "must be host:port", "hazelcast-members", "");
    assertRefused("--hazelcast-members", "that others can reach", "hazelcast-members", "0.0.0.0:1");
    assertRefused(
        "--hazelcast-members", "must name each address once: h:1", "hazelcast-members", "h:1,h:1");
    assertRefused("--hazelcast-port", "must be a port from 1 to 65535", "hazelcast-port", "0");
    assertRefused("--hazelcast-port", "must be a port from 1 to 65535", "hazelcast-port", "x");
    assertRefused(
        "--hazelcast-port", "must differ from the client and peer ports", "hazelcast-port", "2380");
    assertRefused("--hazelcast-interface", "must be an IP address", "hazelcast-interface", "eth0");
    assertRefused("--hazelcast-interface", "must be an IP address", "hazelcast-interface", "1.2.3");
    assertRefused(
        "--hazelcast-config", "ends in .xml, .yaml or .yml", "hazelcast-config", "/no/such.xml");
    assertRefused(
        "--hazelcast-join", "must be one of tcp-ip, multicast, kubernetes", "hazelcast-join", "x");
    assertRefused(
        "--hazelcast-members", "needs --hazelcast-join tcp-ip", "hazelcast-join", "multicast");
    assertRefused(
        "--hazelcast-service-dns",
        "needs --hazelcast-join kubernetes",
        "hazelcast-service-dns",
        "h");
    assertThatThrownBy(() -> bare())
        .hasMessage("--discovery \"hazelcast\": needs --hazelcast-members");
    assertThatThrownBy(() -> bare("hazelcast-join", "tcp-ip"))
        .hasMessage("--hazelcast-join \"tcp-ip\": needs --hazelcast-members");
    assertThatThrownBy(() -> bare("hazelcast-join", "kubernetes"))
        .hasMessage("--hazelcast-join \"kubernetes\": needs --hazelcast-service-dns");
    assertThatThrownBy(
            () -> bare("hazelcast-join", "kubernetes", "hazelcast-service-dns", "not a name"))
        .hasMessage("--hazelcast-service-dns \"not a name\": must be a host name");
  }

  private static void assertRefused(String origin, String rule, String... keysAndValues) {
    assertThatThrownBy(() -> hazelcast(keysAndValues))
        .hasMessageStartingWith(origin + " ")
        .hasMessageContaining(rule);
  }

  /** By TCP/IP, for what {@code keysAndValues} do not say otherwise. */
  private static MemberConfig hazelcast(String... keysAndValues) throws BadSettingException {
    return bare(
        Stream.concat(
                Stream.of("hazelcast-members", "127.0.0.1:5701, h:5702"), Stream.of(keysAndValues))
            .toArray(String[]::new));
  }

  private static MemberConfig bare(String... keysAndValues) throws BadSettingException {
    return config(
        Stream.concat(
                Stream.of("discovery", "hazelcast", "founders", "n1, n2,n3"),
                Stream.of(keysAndValues))
            .toArray(String[]::new));
  }

  private static void assertOneLine(
      String origin, String value, String rule, Map<Flag, String> flags, Map<String, String> env) {
    assertThatThrownBy(() -> MemberConfig.of(Settings.of(flags, env)))
        .as("%s %s", origin, value)
        .isInstanceOf(BadSettingException.class)
        .hasMessageStartingWith(origin + " " + BadSettingException.quoted(value) + ": ")
        .hasMessageContaining(rule)
        .message()
        .hasSizeLessThan(600)
        .matches(line -> line.chars().noneMatch(Character::isISOControl), "is one line");
  }

  private static MemberConfig config(String... keysAndValues) throws BadSettingException {
    Map<Flag, String> flags = new EnumMap<>(Flag.class);
    for (int i = 0; i < keysAndValues.length; i += 2) {
      flags.put(Flag.ofKey(keysAndValues[i]).orElseThrow(), keysAndValues[i + 1]);
    }
    return MemberConfig.of(Settings.of(flags, Map.of()));
  }
}
