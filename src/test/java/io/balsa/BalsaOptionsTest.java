package io.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.MemberConfig;
import io.balsa.port.SignedTokens;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BalsaOptionsTest {
  @Test
  void optionsKeepTheirValuesAndTypesThroughJson() {
    JsonObject json =
        new BalsaOptions()
            .setName("n1")
            .setListenClientUrls(List.of("http://127.0.0.1:1", "http://127.0.0.1:2"))
            .setElectionTimeoutMillis(500)
            .setPreVote(false)
            .toJson();

    assertThat(json.encode())
        .isEqualTo(
            "{\"name\":\"n1\",\"listenClientUrls\":[\"http://127.0.0.1:1\",\"http://127.0.0.1:2\"],"
                + "\"electionTimeout\":500,\"preVote\":false}");
    assertThat(new BalsaOptions(new JsonObject(json.encode())).toJson()).isEqualTo(json);
  }

  @Test
  void optionsAreTheSettingsOfAServer(@TempDir Path dir) throws Exception {
    Path secret = Files.write(dir.resolve("secret"), new byte[32]);
    MemberConfig config =
        MemberConfig.of(
            new BalsaOptions(
                    new JsonObject("{\"quotaBackendBytes\":\"1GiB\",\"requestTimeout\":\"2s\"}"))
                .setName("n1")
                .setListenPeerUrl("http://127.0.0.1:7001")
                .setInitialCluster("n1=http://127.0.0.1:7001,n2=http://127.0.0.1:7002")
                .setAuthToken("jwt,sign-method=HS256,priv-key=" + secret + ",ttl=1m")
                .settings());

    assertThat(config.limits().quotaBytes()).isEqualTo(1L << 30);
    assertThat(config.timing().requestMillis()).isEqualTo(2_000);
    assertThat(config.initialCluster().members()).hasSize(2);
    SignedTokens tokens = config.signedTokens().orElseThrow();
    long now = System.currentTimeMillis() / 1_000;
    byte[] claims = Base64.getUrlDecoder().decode(tokens.sign("u", 1).split("\\.")[1]);
    assertThat(new JsonObject(Buffer.buffer(claims)).getLong("exp")).isBetween(now + 60, now + 90);
  }

  @Test
  void nullIsTheDefault() throws Exception {
    BalsaOptions options = new BalsaOptions(new JsonObject().putNull("name")).setCertFile(null);

    assertThat(MemberConfig.of(options.settings()).name()).isEqualTo("default");
  }

  @Test
  void whatBreaksARuleIsRefusedByTheNameOfTheOption() {
    assertThatThrownBy(
            () -> MemberConfig.of(new BalsaOptions().setElectionTimeoutMillis(3).settings()))
        .hasMessageStartingWith("electionTimeout \"3\": must be");
  }

  @Test
  void unknownOptionsAreRefusedWithTheNearestKnownOne() {
    assertThatThrownBy(() -> new BalsaOptions(new JsonObject().put("dataDirr", "x")))
        .hasMessage("options: unknown option 'dataDirr', did you mean dataDir?");
    assertThatThrownBy(() -> new BalsaOptions(new JsonObject().put("logLevel", "info")))
        .hasMessageStartingWith("options: unknown option 'logLevel'")
        .hasMessageContaining("the SLF4J logger io.balsa");
  }

  @Test
  void peerUrlsHaveSettersThatAreNamedLikeTheirFlags() throws Exception {
    BalsaOptions options =
        new BalsaOptions()
            .setListenPeerUrls(List.of("http://0.0.0.0:7"))
            .setInitialAdvertisePeerUrls(List.of("http://n1:7"));

    MemberConfig config = MemberConfig.of(options.settings());

    assertThat(config.listenPeerUrl()).hasToString("http://0.0.0.0:7");
    assertThat(config.advertisePeerUrls()).containsExactly("http://n1:7");
  }

  @Test
  void withoutAWayToJoinItIsLeftToTheHazelcastOfTheApplication() throws Exception {
    BalsaOptions options = new BalsaOptions().setDiscovery("hazelcast").setFounders(List.of("n1"));

    assertThat(MemberConfig.of(options.settings()).hazelcast().orElseThrow().join()).isEmpty();
  }

  @Test
  void jsonTakesTheNameOfEachSetter() {
    List<String> names =
        Arrays.stream(BalsaOptions.class.getMethods())
            .map(Method::getName)
            .filter(name -> name.startsWith("set"))
            .map(name -> name.substring(3, 4).toLowerCase(Locale.ROOT) + name.substring(4))
            .toList();
    assertThat(names).hasSizeGreaterThan(30);
    for (String name : names) {
      assertThat(new BalsaOptions(new JsonObject().put(name, "x")).toJson()).as(name).hasSize(1);
    }
    assertThat(new BalsaOptions(new JsonObject().put("electionTimeoutMillis", 500)).toJson())
        .isEqualTo(new BalsaOptions().setElectionTimeoutMillis(500).toJson());
  }

  @Test
  void oneOptionByTwoNamesIsRefused() {
    JsonObject json =
        new JsonObject().put("electionTimeout", 500).put("electionTimeoutMillis", 600);
    assertThatThrownBy(() -> new BalsaOptions(json))
        .hasMessage("options: 'electionTimeoutMillis' and 'electionTimeout' are the same option");
  }
}
