package io.balsa.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Bytes;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests parsing the numbers in a JSON request, in the forms that other languages write. */
class JsonNumbersTest {
  @ParameterizedTest
  @ValueSource(strings = {"1500", "1500.0", "1500.00", "1.5e3", "1.5E+3", "15000e-1"})
  void aWholeNumberMayHaveAFractionOfZero(String text) {
    assertThat(number(text)).isEqualTo(1500);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1500.5", "1500.0000000000000001", "1e999999999", "1e-999999999", "-1.0"})
  void nothingIsRounded(String text) {
    assertThatThrownBy(() -> number(text)).hasMessageContaining("expected a whole number");
  }

  @Test
  void aDoubleThatMayHaveLostDigitsIsRefused() {
    assertThat(number("9007199254740993.0")).isEqualTo(9_007_199_254_740_993L);
    assertThat(Fields.of(JsonObject.of("n", 7.0)).number("n", 0, 9)).isEqualTo(7);
    assertThatThrownBy(() -> Fields.of(JsonObject.of("n", 0x1p53)).number("n", 0, Long.MAX_VALUE))
        .hasMessageContaining("expected a whole number");
  }

  @ParameterizedTest
  @ValueSource(strings = {"NaN", "Infinity", "-Infinity"})
  void namesWhatJsonHasNoNumberFor(String word) {
    for (String rest : new String[] {"", "\n", "\r\n", " ", ",\"m\":1"}) {
      assertThatThrownBy(() -> number(word + rest))
          .hasMessageEndingWith("found '" + word + "', which is not a JSON number");
    }
    assertThatThrownBy(() -> number("\"a\\\": " + word + "\n\""))
        .hasMessageContaining("a line break");
  }

  private static long number(String text) {
    return Fields.of(Bytes.utf8("{\"n\":" + text + "}")).number("n", 0, Long.MAX_VALUE);
  }
}
