package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.config.BadSettingException;
import io.balsa.config.Setting;
import io.balsa.jdk.SettingsAccess;
import io.balsa.kit.LogLines;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Tests the durations that Spring's properties have beside those of the member. */
class DurationPropertiesTest {
  private static final String REQUEST = "balsa.client.request-timeout";
  private static final String TTL = "balsa.lock.ttl";
  private static final String HEALTH = "balsa.health.timeout";
  private static final List<String> NAMES = List.of(REQUEST, TTL, HEALTH);

  private static long millis(String name, String value) {
    StandardEnvironment environment = new StandardEnvironment();
    environment.getPropertySources().addFirst(new MapPropertySource("test", Map.of(name, value)));
    BalsaProperties properties = new BalsaProperties(environment);
    return switch (name) {
      case TTL -> properties.lockTtl().orElseThrow().toMillis();
      case HEALTH -> properties.healthTimeout().toMillis();
      default ->
          SettingsAccess.options(properties.client()).toJson().getLong("requestTimeoutMillis");
    };
  }

  private static void assertAllMean(String value, long expected) {
    for (String name : NAMES) {
      assertThat(millis(name, value)).as("%s=%s", name, value).isEqualTo(expected);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1m30s",
        "1H30M",
        "+1d2h3m4s5ms6000us7000000ns",
        "1.5s",
        "0.25h",
        "pt1m30s",
        "90000",
        "90_000",
        "9e+04",
        "90000.0"
      })
  void acceptsTheMembersSpellings(String value) throws BadSettingException {
    long expected = new Setting("test", value, true).millis(Duration.ZERO, Duration.ofDays(2));

    assertAllMean(value, expected);
    assertAllMean(" \"" + value + "\" ", expected);
    assertAllMean("'" + value + "'", expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "30000",
        "+30000",
        "007000",
        "5000000000",
        "10M",
        "+5S",
        "2500us",
        "1d",
        "PT0.5S",
        "+P1D",
        "-PT-5S"
      })
  void springsSpellingsKeepTheirMeaning(String value) {
    assertAllMean(value, DurationStyle.detectAndParse(value).toMillis());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "soon",
        "0",
        "0s",
        "-5s",
        "1us",
        "1.5",
        "1m30",
        "1w",
        "1m 30s",
        "1e99",
        "999999999999999999d"
      })
  void refusesOtherValuesByThePropertysName(String value) {
    for (String name : NAMES) {
      assertThatThrownBy(() -> millis(name, value))
          .hasMessageStartingWith(name + ": found '" + value + "', expected a positive duration");
    }
  }

  @ParameterizedTest
  @CsvSource({REQUEST + ", 10", REQUEST + ", 600", HEALTH + ", 5", TTL + ", 30", TTL + ", 999"})
  void refusesANumberWithoutAUnitBelowASecond(String name, String value) {
    assertThatThrownBy(() -> millis(name, value))
        .hasMessageStartingWith(name + ": found '" + value + "', which has no unit")
        .hasMessageEndingWith("write " + value + "s or " + value + "ms");
  }

  @ParameterizedTest
  @CsvSource({TTL + ", 1000", TTL + ", 3600"})
  void warnsOfANumberThatMayBeMeantAsSeconds(String name, String value) {
    try (LogLines log = LogLines.of(BalsaProperties.class.getPackage())) {
      assertThat(millis(name, value)).hasToString(value);

      assertThat(log.find("WARN", name))
          .singleElement()
          .asString()
          .contains("has no unit, so it means " + value + " milliseconds; add a unit");
    }
  }

  @ParameterizedTest
  @CsvSource({REQUEST + ", 601", HEALTH + ", 5ms", TTL + ", 30000", TTL + ", 30s"})
  void doesNotWarnOfAClearValue(String name, String value) {
    try (LogLines log = LogLines.of(BalsaProperties.class.getPackage())) {
      millis(name, value);

      assertThat(log.find("WARN", name)).isEmpty();
    }
  }
}
