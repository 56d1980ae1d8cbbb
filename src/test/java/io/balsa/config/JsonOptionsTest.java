package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.client.BalsaClientOptions;
import io.balsa.kit.LogLines;
import io.vertx.core.json.JsonObject;
import java.util.List;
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

  @ParameterizedTest
  @ValueSource(strings = {"30", "`600`", "`soon`", "{}", "`2s`, `requestTimeoutMillis`: 7000"})
  void aShortTimeoutNameThatAReleasedProgramMayPassIsIgnoredWithAWarning(String value) {
    assertThat(read("`requestTimeout`: " + value).getRequestTimeoutMillis()).isEqualTo(7_000);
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
    "pasword, password"
  })
  void aKeyThatResemblesAnOptionCausesAWarningWithoutItsValue(String key, String option) {
    assertThat(read("`" + key + "`: `private`").toJson())
        .isEqualTo(new BalsaClientOptions().toJson());
    assertThat(log.find("WARN"))
        .containsExactly(
            "WARN ignored unknown option \"" + key + "\", did you mean " + option + "?");
  }

  @Test
  void otherKeysCauseNoWarning() {
    for (String key : List.of("port", "host", "url", "http", "dataDir", "peerCertFile")) {
      read("`" + key + "`: 1");
    }

    assertThat(log.find("WARN")).isEmpty();
  }
}
