package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.balsa.client.BalsaClientOptions;
import io.balsa.kit.LogLines;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a client's options are read from JSON. */
class JsonOptionsTest {
  private final LogLines log = LogLines.warningsOf(JsonOptions.class.getName());

  @AfterEach
  void closeLog() {
    log.close();
  }

  private static BalsaClientOptions read(String fields) {
    return new BalsaClientOptions(new JsonObject("{" + fields.replace('`', '"') + "}"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"[`a:1`, `b:2`]", "`a:1,b:2`", "` a:1, b:2, `", "`'a:1 b:2'`"})
  void aListIsAnArrayOrAString(String list) {
    assertThat(read("`endpoints`: " + list).getEndpoints()).containsExactly("a:1", "b:2");
    assertThat(read("`seeds`: " + list).getSeeds()).containsExactly("a:1", "b:2");
  }

  @ParameterizedTest
  @CsvSource({
    "requestTimeoutMillis, 30, 30",
    "requestTimeoutMillis, 172800000, 172800000",
    "requestTimeoutMillis, `30`, 30",
    "requestTimeoutMillis, `1m30s`, 90000",
    "requestTimeoutMillis, `1d`, 86400000",
    "requestTimeout, `PT2S`, 2000",
    "requestTimeout, 601, 601"
  })
  void theTimeoutHasTheSpellingsOfAMember(String name, String value, long millis) {
    assertThat(read("`" + name + "`: " + value).getRequestTimeoutMillis()).isEqualTo(millis);
    assertThat(log.find("WARN")).isEmpty();
  }

  @Test
  void theTimeoutsFullNameTakesPrecedence() {
    assertThat(read("`requestTimeout`: `2s`, `requestTimeoutMillis`: 3").getRequestTimeoutMillis())
        .isEqualTo(3);
    assertThat(log.find("WARN", "ignored option requestTimeout")).hasSize(1);
  }

  @Test
  void nullSelectsTheDefault() {
    assertThat(read("`endpoints`: null, `requestTimeoutMillis`: null, `seeds`: null").toJson())
        .isEqualTo(new BalsaClientOptions().toJson());
  }

  @Test
  void quotesAreRemovedFromAFileNameButNotFromAPassword() {
    BalsaClientOptions options = read("`certFile`: `'a.pem'`, `password`: `'a' `, `user`: 17");

    assertThat(options.getCertFile()).isEqualTo("a.pem");
    assertThat(options.getPassword()).isEqualTo("'a' ");
    assertThat(options.getUser()).isEqualTo("17");
  }

  @ParameterizedTest
  @CsvSource({
    "endpoints, 2379",
    "endpoints, [null]",
    "endpoints, {`host`: `a`}",
    "seeds, [true]",
    "requestTimeout, 30",
    "requestTimeout, `600`",
    "requestTimeout, `soon`",
    "requestTimeoutMillis, `soon`",
    "requestTimeoutMillis, `0s`",
    "requestTimeoutMillis, [1]"
  })
  void anErrorNamesTheOptionAndTheRule(String name, String value) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read("`" + name + "`: " + value))
        .withMessageStartingWith(name + " \"")
        .withMessageContaining(": must be ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"soon", "0", "1500ms"})
  void secondsMustBeWholeAndPositive(String text) {
    JsonOptions options = new JsonOptions(JsonObject.of("ttlSeconds", text));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> options.seconds("ttlSeconds", 10))
        .withMessageStartingWith("ttlSeconds \"" + text + "\": must be a whole number of seconds");
  }

  @ParameterizedTest
  @CsvSource({
    "endpoint, endpoints",
    "ENDPOINTS, endpoints",
    "trusted-ca-file, trustedCaFile",
    "requestTimeoutSeconds, requestTimeoutMillis",
    "pasword, password"
  })
  void aKeyThatResemblesAnAbsentOptionIsRefusedWithoutItsValue(String key, String option) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read("`" + key + "`: `private`"))
        .withMessageStartingWith("unknown option \"" + key + "\", did you mean " + option + "?")
        .withMessageNotContaining("private");
    assertThatNoException().isThrownBy(() -> read("`" + key + "`: `a`, `" + option + "`: `1`"));
  }

  @Test
  void aDurationWithoutTheUnitInItsNameIsRefused() {
    JsonOptions options = new JsonOptions(JsonObject.of("ttl", 30));
    assertThat(options.seconds("ttlSeconds", 10)).isEqualTo(10);

    assertThatIllegalArgumentException()
        .isThrownBy(options::refuseMisspeltKeys)
        .withMessageContaining("did you mean ttlSeconds?");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "port",
        "host",
        "url",
        "http",
        "feeds",
        "ttlSeconds",
        "backend-name",
        "dataDir",
        "peerCertFile",
        ""
      })
  void otherKeysAreIgnored(String key) {
    assertThat(read("`" + key + "`: 1").toJson()).isEqualTo(new BalsaClientOptions().toJson());
  }
}
