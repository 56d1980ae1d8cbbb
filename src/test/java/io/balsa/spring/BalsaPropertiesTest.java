package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.BalsaOptions;
import io.balsa.BalsaOptionsAccess;
import io.balsa.config.Flag;
import io.balsa.config.MadeUpHost;
import io.balsa.config.MemberConfig;
import io.balsa.jdk.SettingsAccess;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.support.ResourcePropertySource;

class BalsaPropertiesTest {
  @ParameterizedTest
  @CsvSource({
    "balsa.member.data-dir",
    "balsa.member.dataDir",
    "balsa.member.data_dir",
    "BALSA_MEMBER_DATA_DIR",
    "BALSA_MEMBER_DATADIR"
  })
  void takesEverySpellingOfAName(String name) {
    Map<String, Object> given = Map.of(name, "a, b");

    assertThat(member(name.startsWith("BALSA") ? variables(given) : properties(given)))
        .isEqualTo(Map.of("dataDir", "a, b"));
  }

  @ParameterizedTest
  @CsvSource({
    "election-timeout, PT2S, PT2S",
    "history-bytes, \"1KB\", 1024",
    "history-bytes, 64MB, 67108864",
    "history-bytes, 1gb, 1073741824",
    "history-bytes, 64MiB, 64MiB",
    "name, 1d, 1d"
  })
  void takesSpringsAndBalsasSpellingsOfAValue(String name, String given, String passed) {
    assertThat(member(properties(Map.of("balsa.member." + name, given))).values())
        .containsExactly(passed);
  }

  @Test
  void everySizeTakesSpringsSpelling() {
    for (Flag flag : Flag.values()) {
      if (flag.placeholder().equals("BYTES")) {
        assertThat(member(properties(Map.of("balsa.member." + flag.key(), "1KB"))))
            .containsValue("1024");
      }
    }
  }

  @Test
  void theMemberReadsQuotesAndSpringsDurations() {
    PropertySource<?> source =
        variables(
            Map.of(
                "BALSA_MEMBER_MEMBERSHIP", "\"managed\"",
                "BALSA_MEMBER_UPGRADE_DELAY", "'2d'",
                "BALSA_MEMBER_ELECTION_TIMEOUT", "PT2S"));

    MemberConfig config = BalsaOptionsAccess.config(options(source));

    assertThat(of(source).isManaged()).isTrue();
    assertThat(config.managed().orElseThrow().settings().upgradeDelayMillis())
        .isEqualTo(172_800_000);
    assertThat(config.timing().electionMillis()).isEqualTo(2_000);
  }

  @ParameterizedTest
  @CsvSource({
    "BALSA_SEEDS, a, 1",
    "balsa.seeds, a, 1",
    "balsa.seeds[0], a, 1",
    "balsa.member.seeds, '', 0",
    "balsa.member.seeds, ${SEEDS:}, 0"
  })
  void seedsThatDoNotArriveAreAWarning(String name, String value, int hints) {
    Map<String, Object> given = Map.of(name, value);
    PropertySource<?> seeds = name.startsWith("BALSA") ? variables(given) : properties(given);
    PropertySource<?> mode =
        new MapPropertySource("mode", Map.of("balsa.member.membership", "managed"));

    assertThat(BalsaOptionsAccess.config(options(seeds, mode)).review().doubts())
        .singleElement()
        .asString()
        .startsWith("seeds is empty");
    assertThat(of(seeds, mode).warnings())
        .hasSize(hints)
        .allMatch(line -> line.contains("balsa.member.seeds"));
    assertThat(BalsaOptionsAccess.config(options(seeds)).review().warnings()).isEmpty();
  }

  @Test
  void anApplicationMayPassItsOwnVariableOn() {
    PropertySource<?> own = variables(Map.of("BALSA_SEEDS", "a"));
    PropertySource<?> passed = properties(Map.of("balsa.member.seeds", "${BALSA_SEEDS}"));

    assertThat(member(own, passed)).isEqualTo(Map.of("seeds", "a"));
    assertThat(of(own, passed).warnings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"off, 1", "2.50, 1", "010, 1", "\"off\", 0", "3, 0"})
  void aZoneThatYamlHasConvertedIsAWarning(String zone, int warnings) throws IOException {
    byte[] yaml = ("balsa.member.zone: " + zone).getBytes(StandardCharsets.UTF_8);

    assertThat(
            of(new YamlPropertySourceLoader().load("yaml", new ByteArrayResource(yaml)).get(0))
                .warnings())
        .hasSize(warnings);
  }

  @Test
  void readsListsAndSwitchesOfYaml() throws IOException {
    String yaml =
        """
        balsa:
          member:
            cors: [https://a.example, https://b.example]
            event-bus: off
            pre-vote: no
            max-txn-ops: 64
        """;
    ByteArrayResource file = new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8));

    assertThat(member(new YamlPropertySourceLoader().load("yaml", file).get(0)))
        .isEqualTo(
            Map.of(
                "cors", "https://a.example,https://b.example",
                "eventBus", "off",
                "preVote", "false",
                "maxTxnOps", "64"));
  }

  @Test
  void firstSourceWinsWithItsWholeListOrItsEmptyValue() {
    PropertySource<?> first =
        variables(Map.of("BALSA_MEMBER_HOST_WHITELIST_0", "a", "BALSA_MEMBER_NAME", ""));
    PropertySource<?> second =
        properties(
            Map.of(
                "balsa.member.host-whitelist[0]", "b",
                "balsa.member.host-whitelist[1]", "c",
                "balsa.member.name", "${NOT_NEEDED}"));

    assertThat(member(first, second)).isEqualTo(Map.of("hostWhitelist", "a"));
  }

  @Test
  void readsASourceThatCannotListItsProperties() {
    PropertySource<Object> source =
        new PropertySource<>("unlisted") {
          @Override
          public Object getProperty(String name) {
            return name.equals("balsa.member.name") ? "n1" : null;
          }
        };

    assertThat(member(source)).isEqualTo(Map.of("name", "n1"));
  }

  @Test
  void refusesAMisspeltVariableButNotThoseOfKubernetes() {
    Map<String, Object> ofServices =
        Map.of(
            "BALSA_MEMBER_SERVICE_HOST", "10.0.0.1",
            "BALSA_MEMBER_SERVICE_PORT_PEER", "2380",
            "BALSA_MEMBER_HAZELCAST_PORT", "tcp://10.0.0.3:5701",
            "BALSA_CLIENT_PORT", "tcp://10.0.0.2:2379",
            "BALSA_CLIENT_PORT_2379_TCP_ADDR", "10.0.0.2");

    assertThat(member(variables(ofServices))).isEmpty();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> member(variables(Map.of("BALSA_MEMBER_DATA_DRI", "x"))))
        .withMessageContaining("did you mean dataDir?");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> member(properties(Map.of("balsa.member.client-port", "2379"))))
        .withMessageStartingWith("balsa.member.client-port: ");
  }

  @Test
  void passesEveryClientPropertyOn() {
    PropertySource<?> source =
        properties(
            Map.of(
                "balsa.client.endpoints", "https://127.0.0.1:1, https://127.0.0.1:2",
                "balsa.client.request-timeout", "3s",
                "balsa.client.trusted-ca-file", "ca.pem",
                "balsa.client.cert-file", "ann.pem",
                "balsa.client.key-file", "ann.key",
                "balsa.client.user", "ann",
                "balsa.client.password", "a, ${b} "));

    assertThat(SettingsAccess.options(of(source).client()).toJson())
        .isEqualTo(
            new JsonObject(
                """
                {"endpoints": ["https://127.0.0.1:1", "https://127.0.0.1:2"],
                 "requestTimeoutMillis": 3000, "trustedCaFile": "ca.pem", "certFile": "ann.pem",
                 "keyFile": "ann.key", "user": "ann", "password": "a, ${b} "}
                """));
  }

  @Test
  void passesTheSeedsAndTheSecretOfAClientOn() {
    PropertySource<?> source =
        variables(
            Map.of(
                "BALSA_CLIENT_SEEDS", "a, b:2381",
                "BALSA_CLIENT_CLUSTERSECRET", "old,new",
                "BALSA_CLIENT_CLUSTER_SECRET_FILE", "secret"));

    assertThat(SettingsAccess.options(of(source).client()).toJson().getMap())
        .containsEntry("seeds", JsonArray.of("a, b:2381"))
        .containsEntry("clusterSecret", "old,new")
        .containsEntry("clusterSecretFile", "secret");
    assertThatThrownBy(() -> of(variables(Map.of("BALSA_CLIENT_SEEDS", ""))).client())
        .hasMessageContaining("balsa.client.seeds")
        .hasMessageContaining("is empty");
  }

  @Test
  void passesPasswordsOnUnchangedAndQuotesNoSecret() {
    PropertySource<?> client =
        variables(
            Map.of(
                "BALSA_CLIENT_CERT_FILE", "ann.p12",
                "BALSA_CLIENT_KEYSTORE_PASSWORD", " ${a}",
                "BALSA_CLIENT_TRUSTED_CA_FILE", "ca.p12",
                "BALSA_CLIENT_TRUSTSTORE_PASSWORD", "b"));

    assertThat(SettingsAccess.options(of(client).client()).toJson().getMap())
        .containsAllEntriesOf(
            Map.of(
                "certFile", "ann.p12",
                "keystorePassword", " ${a}",
                "trustedCaFile", "ca.p12",
                "truststorePassword", "b"));
    assertThat(member(properties(Map.of("balsa.member.keystore-password", " ${a}"))))
        .containsEntry("keystorePassword", " ${a}");
    assertThatThrownBy(
            () -> member(properties(Map.of("balsa.member.cluster-secret", "old,${NEW}"))))
        .hasMessage("balsa.member.cluster-secret: found an unresolved placeholder");
  }

  @Test
  void aVariableNamesABundle() {
    BalsaProperties properties = of(variables(Map.of("BALSA_MEMBER_PEER_SSL_BUNDLE", "peers")));

    assertThatThrownBy(() -> properties.withBundles(properties.member(), () -> null))
        .hasMessageStartingWith("balsa.member.peer-ssl.bundle: found 'peers'");
  }

  @Test
  void examplesOfTheManualAreValid(@TempDir Path directory) throws IOException {
    PropertySource<?> host =
        variables(Map.of("HOSTNAME", "app-2", "BALSA_MEMBER_DATA_DIR", directory.toString()));
    MemberConfig inCluster = BalsaOptionsAccess.config(options(host, example("cluster")));

    assertThat(inCluster.advertisePeerUrls()).containsExactly("http://app-2:2380");
    assertThat(inCluster.initialCluster().members()).hasSize(3);
    assertThat(member(example("member"))).containsOnlyKeys("dataDir");
    assertThat(SettingsAccess.options(of(example("client")).client()).getEndpoints()).hasSize(3);
  }

  @Test
  void theManagedExampleNeedsNothingOfItsInstance(@TempDir Path directory) throws Exception {
    PropertySource<?> host =
        variables(
            Map.of(
                "FOUND",
                "2020-01-05",
                "CLUSTER_SECRET",
                "s".repeat(32),
                "BALSA_MEMBER_DATA_DIR",
                directory.toString()));

    MemberConfig config =
        MadeUpHost.config(BalsaOptionsAccess.settings(options(host, example("managed"))));

    assertThat(config.advertisePeerUrls()).containsExactly(MadeUpHost.url(2380));
    assertThat(
            Instant.ofEpochMilli(config.managed().orElseThrow().settings().bootstrapUntilMillis()))
        .isEqualTo("2020-01-06T00:00:00Z");
    assertThat(member(example("managed"))).doesNotContainKey("found");
  }

  private static PropertySource<?> example(String name) throws IOException {
    return new ResourcePropertySource("classpath:io/balsa/examples/" + name + ".properties");
  }

  private static PropertySource<?> variables(Map<String, Object> variables) {
    return new SystemEnvironmentPropertySource("systemEnvironment", variables);
  }

  private static PropertySource<?> properties(Map<String, Object> properties) {
    return new MapPropertySource("properties", properties);
  }

  private static Map<String, Object> member(PropertySource<?>... sources) {
    return options(sources).toJson().getMap();
  }

  private static BalsaOptions options(PropertySource<?>... sources) {
    return SettingsAccess.options(of(sources).member());
  }

  private static BalsaProperties of(PropertySource<?>... sources) {
    ConfigurableEnvironment environment = new AbstractEnvironment() {};
    for (PropertySource<?> source : sources) {
      environment.getPropertySources().addLast(source);
    }
    ConfigurationPropertySources.attach(environment);
    return new BalsaProperties(environment);
  }
}
