package io.balsa.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZonedDateTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonSpellingsTest {
  record Order(long count) {}

  @Test
  void aWholeNumberMayHaveAFractionOfZero() {
    assertThat(command("{\"count\":1500.0}", Order.class)).isEqualTo(new Order(1500));
    assertThat(command("-1.5e3", int.class)).isEqualTo(-1500);
    assertThat(command("9007199254740993.00", BigInteger.class)).isEqualTo("9007199254740993");
  }

  @Test
  void nothingIsRoundedOrExpandedBeyondTheLimits() {
    for (String text : List.of("1500.5", "1e999999999", "1e-999999999", "1e9999999999", "1e1000")) {
      assertThatThrownBy(() -> command(text, BigInteger.class))
          .hasMessageContaining("expected BigInteger");
    }
    assertThatThrownBy(() -> command("128.0", byte.class)).hasMessageContaining("expected byte");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2030-01-02 03:04:00Z",
        "2030-01-02T03:04:00.000+0000",
        "2030-01-02 03:04:00+00",
        "2030-01-02 08:34:00 +0530",
        "2030-01-01 23:34:00-03:30",
        "2030-01-02 03:04 UTC"
      })
  void aTimeMayHaveASpaceAndAnyFormOfOffset(String text) {
    Instant expected = Instant.parse("2030-01-02T03:04:00Z");
    String json = '"' + text + '"';

    assertThat(command(json, Instant.class)).isEqualTo(expected);
    assertThat(command(json, OffsetDateTime.class).toInstant()).isEqualTo(expected);
    assertThat(command(json, ZonedDateTime.class).toInstant()).isEqualTo(expected);
  }

  @Test
  void anOffsetIsNeitherGuessedNorDropped() {
    assertThat(command("\"2030-01-02 03:04\"", LocalDateTime.class)).isEqualTo("2030-01-02T03:04");
    assertThat(command("\"03:04+0100\"", OffsetTime.class)).isEqualTo("03:04+01:00");
    assertThatThrownBy(() -> command("\"2030-01-02 03:04:05\"", Instant.class))
        .hasMessageContaining("expected Instant");
    assertThatThrownBy(() -> command("\"2030-01-02 03:04Z\"", LocalDateTime.class))
        .hasMessageContaining("expected LocalDateTime");
  }

  /**
   * An application's codec may delegate to plain decoding while members apply a log of cluster
   * version 3.
   */
  @Test
  void plainDecodingKeepsItsMeaning() {
    assertThatThrownBy(() -> Codec.json().decode("1500.0".getBytes(UTF_8), long.class))
        .hasMessageContaining("expected long");
  }

  @Test
  void noMessageAdvisesASettingOfJackson() {
    for (String rest :
        List.of(
            "NaN\n}", "-Infinity}", "+1}", "1/* */}", "1]", "1", "\u001e1}", "1".repeat(2000))) {
      assertThatThrownBy(() -> command("{\"count\":" + rest, Order.class))
          .message()
          .startsWith("JSON: ")
          .doesNotContain("`", "Feature", "enabl", "Source");
    }
  }

  private static <T> T command(String json, Class<T> type) {
    return Codec.json().decodeCommand(json.getBytes(UTF_8), type);
  }
}
