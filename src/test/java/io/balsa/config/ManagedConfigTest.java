package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Endpoint;
import io.balsa.engine.ManagedSettings;
import io.balsa.engine.RecoveryRequest;
import io.balsa.raft.message.EntryId;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the settings of {@code membership=managed}, on a fake host. */
class ManagedConfigTest {
  private static final Instant NOW = Instant.parse("2027-01-04T23:30:00Z");

  private String hostName = "app-7d9f-x2k";
  private List<String> interfaces = List.of("127.0.0.1", "203.0.113.5", "172.17.0.2", "10.1.0.7");
  private final Map<String, String> dns = new HashMap<>();

  private final ThisHost host =
      new ThisHost() {
        @Override
        String name() {
          return hostName;
        }

        @Override
        List<InetAddress> resolve(String name) {
          return Stream.ofNullable(ip(dns.getOrDefault(name, name))).toList();
        }

        @Override
        Optional<InetAddress> routeTo(InetAddress peer) {
          return Optional.of(ip(peer.isLoopbackAddress() ? "127.0.0.1" : "10.1.0.7"));
        }

        @Override
        List<InetAddress> addresses() {
          return interfaces.stream().map(ManagedConfigTest::ip).toList();
        }
      };

  private static InetAddress ip(String text) {
    return NetUtil.createInetAddressFromIpAddressString(text);
  }

  /** Reads an embedded member's configuration from space-separated {@code key=value} pairs. */
  private MemberConfig read(String line) throws BadSettingException {
    Map<Flag, String> flags = new EnumMap<>(Flag.class);
    for (String word : line.strip().split(" +", -1)) {
      String[] pair = word.split("=", 2);
      flags.put(Flag.ofKey(pair[0]).orElseThrow(), pair[1]);
    }
    return MemberConfig.of(Settings.embedded(flags), host, NOW);
  }

  private MemberConfig managed(String line) throws BadSettingException {
    String peers = line.contains("peer-cert-file") ? "" : "insecure-peers=true ";
    return read("membership=managed " + peers + line);
  }

  private static ManagedSettings settings(MemberConfig config) {
    return config.managed().orElseThrow().settings();
  }

  private static List<String> seeds(MemberConfig config) {
    return config.managed().orElseThrow().seeds().stream().map(Endpoint::toString).toList();
  }

  @Test
  void aLaptopNeedsNothingElse() throws Exception {
    MemberConfig config = managed("");

    assertThat(settings(config))
        .isEqualTo(new ManagedSettings("balsa-cluster", 1, 3, "", 0, true, 30_000, 86_400_000));
    assertThat(config.advertisePeerUrls()).containsExactly("http://127.0.0.1:2380");
    assertThat(settings(managed("listen-peer-urls=none")).isAlone()).isTrue();
    assertThat(settings(managed("listen-peer-urls=http://localhost:0")).isAlone()).isTrue();
  }

  @Test
  void seedsAreAllThatAnInstanceNeeds() throws Exception {
    dns.put("app-peers", "10.1.0.9");

    MemberConfig config = managed("seeds=app-peers");

    assertThat(settings(config))
        .isEqualTo(new ManagedSettings("balsa-cluster", 3, 3, "", 0, false, 30_000, 86_400_000));
    assertThat(seeds(config)).containsExactly("http://app-peers:2380");
    assertThat(config.name()).isEqualTo("app-7d9f-x2k");
    assertThat(config.listenPeerUrl()).hasToString("http://0.0.0.0:2380");
    assertThat(config.advertisePeerUrls()).containsExactly("http://10.1.0.7:2380");
    assertThat(config.advertiseClientUrls()).containsExactly("http://127.0.0.1:2379");
    assertThat(config.initialCluster().members()).isEmpty();
  }

  @Test
  void theLinesOfTheManualRestoreAndRecover() throws Exception {
    Path file = Path.of("src/test/resources/io/balsa/examples/rescue.properties");

    ManagedSettings settings = settings(managed(String.join(" ", Files.readAllLines(file))));

    assertThat(settings.restores(NOW.toEpochMilli())).isTrue();
    assertThat(settings.recovery().map(RecoveryRequest::last)).contains(new EntryId(7, 48_211));
  }

  @ParameterizedTest
  @CsvSource({
    "/b/x.db@2027-01-04, /b/x.db, true, false",
    "/b@20270103, /b, false, false",
    "/ann@example/b@always, /ann@example/b, true, true",
    "/ann@example/b@2, /ann@example/b@2, true, true"
  })
  void restoresFromAPathUntilItsDate(String value, String path, boolean today, boolean tomorrow)
      throws BadSettingException {
    MemberConfig config = managed("restore-from=" + value);

    assertThat(settings(config).restore().orElseThrow().path()).isEqualTo(Path.of(path).toString());
    assertThat(settings(config).restores(NOW.toEpochMilli())).isEqualTo(today);
    assertThat(settings(config).restores(NOW.plusSeconds(3_600).toEpochMilli()))
        .isEqualTo(tomorrow);
  }

  @ParameterizedTest
  @ValueSource(strings = {"f0a1b2c3d4e5f607-1b-7-1234", "recover=F0A1B2C3D4E5F607-1B-7-1234,"})
  void acceptsARequestAsItIsCopiedFromAWarning(String value) throws BadSettingException {
    assertThat(settings(managed("recover=" + value)).recovery())
        .contains(new RecoveryRequest(0xf0a1b2c3d4e5f607L, 0x1b, new EntryId(7, 1234)));
  }

  @Test
  void readsEverySetting() throws Exception {
    MemberConfig config =
        managed(
            "seeds=a min-instances=2 max-voters=5 zone=eu-1a found=always voter-timeout=3s"
                + " upgrade-delay=0 initial-cluster-token=shop name=n1");

    assertThat(settings(config))
        .isEqualTo(new ManagedSettings("shop", 2, 5, "eu-1a", Long.MAX_VALUE, false, 3_000, 0));
    assertThat(config.name()).isEqualTo("n1");
  }

  @Test
  void seedsTakeSchemeAndPortFromThePeerUrl() throws Exception {
    MemberConfig config =
        managed(
            "listen-peer-urls=http://10.1.0.7:7000"
                + " seeds=A,b:7001,http://c,http://d:7002/,fd00::1,[fd00::2]:7003,a,");

    assertThat(seeds(config))
        .containsExactly(
            "http://a:7000",
            "http://b:7001",
            "http://c:7000",
            "http://d:7002",
            "http://[fd00::1]:7000",
            "http://[fd00::2]:7003");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          seeds=10.1.0.9:7000                                 | http://0.0.0.0:7000   | http://10.1.0.7:7000
          seeds=not-yet-in-dns                                | http://0.0.0.0:2380   | http://172.17.0.2:2380
          seeds=localhost:2382,127.0.0.2                      | http://127.0.0.1:2380 | http://127.0.0.1:2380
          seeds=127.0.0.2 listen-peer-urls=http://0.0.0.0:9   | http://0.0.0.0:9      | http://127.0.0.1:9
          seeds=a:80 initial-advertise-peer-urls=http://me:80 | http://0.0.0.0:2380   | http://me:80
          discovery=hazelcast hazelcast-members=10.1.0.9:5701 | http://0.0.0.0:2380   | http://10.1.0.7:2380
          discovery=hazelcast hazelcast-members=127.0.0.1:1   | http://127.0.0.1:2380 | http://127.0.0.1:2380
          discovery=hazelcast hazelcast-join=multicast        | http://0.0.0.0:2380   | http://172.17.0.2:2380
          """)
  void listensWherePeersCanReachIt(String line, String listening, String advertised)
      throws Exception {
    MemberConfig config = managed(line);

    assertThat(config.listenPeerUrl()).hasToString(listening);
    assertThat(config.advertisePeerUrls()).containsExactly(advertised);
    assertThat(settings(config).isAlone()).isFalse();
  }

  @Test
  void ignoresTheLoopbackAddressOfItsOwnName() throws Exception {
    dns.putAll(Map.of("h1", "127.0.1.1", "h2", "10.1.0.9"));

    assertThat(managed("seeds=h1,h2").advertisePeerUrls()).containsExactly("http://10.1.0.7:2380");
  }

  @Test
  void clientUrlsMayBeWildcardsOrAbsent() throws Exception {
    assertThat(
            managed("seeds=10.1.0.9 listen-client-urls=http://0.0.0.0:2379").advertiseClientUrls())
        .containsExactly("http://10.1.0.7:2379");
    assertThat(managed("seeds=a listen-client-urls=none").listenClientUrls()).isEmpty();
  }

  @Test
  void asksForAUrlOnAHostWithoutNetwork() {
    interfaces = List.of("127.0.0.1");

    assertThatThrownBy(() -> managed("seeds=a"))
        .hasMessageContaining("needs --initial-advertise-peer-urls, because this host has no");
  }

  @Test
  void makesTheHostNameValid() throws Exception {
    hostName = "Ann's Mac/" + "x".repeat(200);
    assertThat(managed("").name()).startsWith("Ann-s-Mac-x").hasSize(128);
    hostName = "";
    assertThat(managed("").name()).isEqualTo("default");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "data-dir=x",
        "name=n1 listen-peer-urls=none",
        "name=n1 listen-peer-urls=http://0.0.0.0:2380 initial-advertise-peer-urls=http://a:2380"
            + " initial-cluster=n1=http://a:2380,n2=http://b:2380 initial-cluster-state=existing",
        "name=n4 discovery=hazelcast founders=n1,n2,n3 max-voters=3"
      })
  void aConvertedMemberKeepsItsFounders(String line) throws Exception {
    assertThat(managed(line).initialCluster()).isEqualTo(read(line).initialCluster());
  }

  @Test
  void initialClusterStandsInForSeedsAndNeedNotNameThisMember() throws Exception {
    MemberConfig config = managed("initial-cluster=n1=http://a:2380,n2=http://b:2380 founders=x");

    assertThat(seeds(config)).containsExactly("http://a:2380", "http://b:2380");
    assertThat(config.initialCluster().members()).isEmpty();
    assertThat(seeds(managed("initial-cluster=n1=http://a:2380 seeds=c")))
        .containsExactly("http://c:2380");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2027-01-05",
        "2027-1-5",
        "2027/01/05",
        "20270105",
        "2027-01-05T00:00:00Z",
        "2027-01-05 00:00:00 +0000 UTC",
        "Mon Jan 04 16:00:00 PST 2027"
      })
  void foundingIsPermittedToTheEndOfTheDay(String date) throws Exception {
    assertThat(
            Instant.ofEpochMilli(
                FoundSetting.untilMillis(new Setting("found", date, true), List.of(), NOW)))
        .isEqualTo("2027-01-06T00:00:00Z");
  }

  @Test
  void aDateMayBePastOrAWeekAhead() throws Exception {
    assertThat(settings(managed("found=1960-01-01")).bootstrapUntilMillis()).isZero();
    assertThat(Instant.ofEpochMilli(settings(managed("found=2027-01-11")).bootstrapUntilMillis()))
        .isEqualTo("2027-01-12T00:00:00Z");
  }

  @Test
  void theDefaultVoterTimeoutFollowsSlowElections() throws Exception {
    assertThat(settings(managed("election-timeout=20s")).voterTimeoutMillis()).isEqualTo(60_000);
  }

  @Test
  void takesTheLongestNodeNameBesideTheVariablesOfAServiceNamedBalsaNode() throws Exception {
    String node = "a-1.".repeat(63) + "z";
    Map<String, String> variables =
        Map.of(
            "BALSA_MEMBERSHIP", "managed",
            "BALSA_NODE", node,
            "BALSA_NODE_PORT", "tcp://10.0.0.1:2379",
            "BALSA_NODE_PORT_2379_TCP_ADDR", "10.0.0.1",
            "BALSA_NODE_SERVICE_HOST", "10.0.0.1");

    MemberConfig config = MemberConfig.of(Settings.of(Map.of(), variables), host, NOW);

    assertThat(settings(config).node()).hasSize(253).isEqualTo(node);
  }

  @Test
  void aManualMemberStartsBesideAVariableNamedNode() throws Exception {
    Map<String, String> variables = Map.of("ETCD_NODE", "http://a:2379");

    assertThat(MemberConfig.of(Settings.of(Map.of(), variables), host, NOW).managed()).isEmpty();
  }

  @Test
  void readsAFileAndVariables(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("balsa.yaml");
    Files.writeString(
        file, "membership: managed\nseeds: [a, 'b:9']\nfound: 2027-01-05\ninsecure-peers: true\n");
    Map<String, String> variables = Map.of("BALSA_CONFIG_FILE", file.toString(), "BALSA_ZONE", "z");

    MemberConfig config = MemberConfig.of(Settings.of(Map.of(), variables), host, NOW);

    assertThat(seeds(config)).containsExactly("http://a:2380", "http://b:9");
    assertThat(settings(config).zone()).isEqualTo("z");
    assertThat(settings(config).bootstrapUntilMillis()).isGreaterThan(NOW.toEpochMilli());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          membership=auto                   | membership "auto": must be one of manual, managed
          seeds=,                           | seeds ",": must be 1 to 256 hosts
          seeds=a/b                         | must be host, host:port or a URL
          seeds=a:0                         | must be host, host:port or a URL
          seeds=0.0.0.0                     | must be an address that others can reach
          seeds=https://a                   | must have the scheme of this member's peer URL
          seeds=a discovery=hazelcast       | seeds "a": cannot be combined with discovery "hazelcast"
          seeds=a listen-peer-urls=none     | must have a fixed port, because seeds is set
          discovery=hazelcast listen-peer-urls=http://a:0 | must have a fixed port, because discovery is set
          listen-peer-urls=http://0.0.0.0:1 | must be a loopback address without --seeds or --discovery hazelcast
          initial-advertise-peer-urls=http://a:1 | must be a loopback address without --seeds
          min-instances=2                   | minInstances "2": must be 1 without --seeds
          seeds=a min-instances=0           | from 1 to 64
          seeds=a min-instances=65          | from 1 to 64
          max-voters=4                      | maxVoters "4": must be odd
          zone=a/b                          | zone "a/b": must be 1 to 128 characters
          node=a/b                          | node "a/b": must be 1 to 253 characters
          found=true                        | must be always, or a date as year-month-day, such as found=2027-01-05
          found=01/05/2027                  | year-month-day
          found=2026-02-30                  | year-month-day
          voter-timeout=30                  | must be at least 3 times --election-timeout "1000", which is 3000ms
          restore-from=@2027-01-05          | must begin with the path of a backup
          restore-from=/b@05.01.2027        | year-month-day, such as restore-from=/b@2027-01-05
          recover=true                      | recover "true": must be the value that the warning no-quorum gives
          upgrade-delay=-1                  | upgradeDelay "-1": must be a duration
          """)
  void refuses(String line, String message) {
    assertThatThrownBy(() -> managed(line))
        .isInstanceOf(BadSettingException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          hazelcast-members=10.1.0.9:5701                                                      | 10.1.0.7
          hazelcast-members=10.1.0.9:5701 initial-advertise-peer-urls=http://172.17.0.2:2380   | 172.17.0.2
          hazelcast-members=10.1.0.9:5701 initial-advertise-peer-urls=http://own:2380          | 203.0.113.5
          hazelcast-members=10.1.0.9:5701 initial-advertise-peer-urls=http://198.51.100.1:2380 | 10.1.0.7
          hazelcast-members=10.1.0.9:5701 initial-advertise-peer-urls=http://not-in-dns:2380   | 10.1.0.7
          hazelcast-members=10.1.0.9:5701 initial-advertise-peer-urls=http://looped:2380       | 10.1.0.7
          hazelcast-members=10.1.0.9:5701,own:5701                                             | 203.0.113.5
          hazelcast-members=10.1.0.9:5701 listen-peer-urls=http://172.17.0.2:2380              | 172.17.0.2
          hazelcast-members=10.1.0.9:5701 listen-peer-urls=http://own:2380                     | 203.0.113.5
          hazelcast-members=10.1.0.9:5701 hazelcast-interface=172.17.0.2                       | 172.17.0.2
          hazelcast-members=127.0.0.1:5701                                                     | 127.0.0.1
          hazelcast-members=127.0.0.1:5701 listen-peer-urls=http://0.0.0.0:2380                | 127.0.0.1
          hazelcast-join=kubernetes hazelcast-service-dns=peers                                | 10.1.0.7
          hazelcast-join=multicast                                                             | 172.17.0.2
          """)
  void hazelcastListensOnOneAddress(String line, String address) throws Exception {
    dns.putAll(Map.of("own", "203.0.113.5", "looped", "127.0.0.1", "peers", "10.1.0.9"));

    assertThat(managed("discovery=hazelcast " + line).hazelcast().orElseThrow().listenAddress())
        .contains(address);
  }

  @Test
  void hazelcastListensEverywhereOnlyOnRequest() throws Exception {
    MemberConfig config =
        managed("discovery=hazelcast hazelcast-members=10.1.0.9:5701 hazelcast-interface=0.0.0.0");

    assertThat(config.hazelcast().orElseThrow().listenAddress()).isEmpty();
  }

  @Test
  void foundLocalNeverExpiresButWorksOnlyOnLoopback() throws Exception {
    assertThat(settings(managed("found=local seeds=127.0.0.1:2381")).bootstrapUntilMillis())
        .isEqualTo(ManagedSettings.BOOTSTRAP_ALWAYS);
    for (String copied :
        List.of(
            "seeds=app-peers",
            "seeds=app-peers listen-peer-urls=http://127.0.0.1:2381",
            "discovery=hazelcast hazelcast-members=10.1.0.9:5701")) {
      assertThatThrownBy(() -> managed("found=local " + copied))
          .hasMessageContainingAll("only for trials on loopback", "such as found=2027-01-05");
    }
  }
}
