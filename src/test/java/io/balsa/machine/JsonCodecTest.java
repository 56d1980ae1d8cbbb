package io.balsa.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonCodecTest {
  private final Codec codec = Codec.json();

  private sealed interface Shape {}

  private sealed interface Round extends Shape {}

  private record Circle(double radius) implements Round {
    Circle {
      if (radius < 0) {
        throw new IllegalStateException("negative radius");
      }
    }

    boolean isLarge() {
      return radius > 100;
    }
  }

  private record Group(List<Shape> shapes) implements Shape {}

  private record Nothing() implements Shape {}

  private record All(
      String text,
      long number,
      float single,
      boolean flag,
      BigInteger big,
      BigDecimal price,
      DayOfWeek day,
      UUID id,
      Instant at,
      Duration span,
      LocalDate date,
      Optional<String> note,
      Set<String> tags,
      Map<Integer, List<Long>> table,
      Shape shape) {}

  private String json(Object value) {
    return new String(codec.encode(value), StandardCharsets.UTF_8);
  }

  private <T> T read(String json, Class<T> type) {
    return codec.decode(json.getBytes(StandardCharsets.UTF_8), type);
  }

  /** Releases have stored these bytes. */
  @Test
  void theEncodingIsFixed() {
    All all =
        new All(
            "é\uD83D\uDE00\"\\\n\uD800",
            Long.MIN_VALUE,
            0.1f,
            true,
            BigInteger.TEN.pow(20),
            new BigDecimal("1.10"),
            DayOfWeek.MONDAY,
            new UUID(1, 2),
            Instant.ofEpochMilli(1),
            Duration.ofMinutes(90),
            LocalDate.of(2030, 1, 2),
            Optional.empty(),
            Set.of("c", "a", "b"),
            Map.of(2, List.of(), 10, List.of(3L, 1L)),
            new Group(List.of(new Circle(2e23), new Nothing())));

    assertThat(json(all))
        .isEqualTo(
            """
            {"text":"é\uD83D\uDE00\\"\\\\\\u000a\\ud800","number":-9223372036854775808,"single":0.1,"flag":true,\
            "big":100000000000000000000,"price":1.10,"day":"MONDAY",\
            "id":"00000000-0000-0001-0000-000000000002","at":"1970-01-01T00:00:00.001Z","span":"PT1H30M",\
            "date":"2030-01-02","note":null,"tags":["a","b","c"],"table":{"10":[3,1],"2":[]},\
            "shape":{"Group":{"shapes":[{"Circle":{"radius":2.0E23}},{"Nothing":{}}]}}}""");
    assertThat(codec.encodeValue(all)).isEqualTo(codec.encode(all));
    assertThat(read(json(all), All.class)).isEqualTo(all);
    assertThat(json(new byte[] {0, -1})).isEqualTo("\"AP8=\"");
    assertThat(json(null)).isEqualTo("null");
  }

  @Test
  void aMissingComponentIsEmptyAndAVariantIsReadByAnyOfItsTypes() {
    assertThat(read(" {\n} ", All.class))
        .isEqualTo(
            new All(
                null,
                0,
                0,
                false,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                Optional.empty(),
                Set.of(),
                Map.of(),
                null));
    for (Class<?> type : List.of(Shape.class, Round.class, Circle.class)) {
      assertThat(read("{\"Circle\":{\"radius\":1}}", type)).isEqualTo(new Circle(1));
    }
    assertThat(read("\"-_8\"", byte[].class)).isEqualTo(read("\"+/8=\"", byte[].class));
    assertThat(read("7", long.class)).isEqualTo(7);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {"nmber":1}                          | at /nmber: found 'nmber', expected one of [text, number
          {"number":1.5}                       | at /number: found '1.5', expected long
          {"number":"1"}                       | found the string '1', expected long
          {"number":null}                      | found 'null', expected long
          {"number":9223372036854775808}       | expected long
          {"single":1e99}                      | expected float
          {"price":1e999999999}                | expected BigDecimal
          {"flag":1}                           | expected true or false
          {"day":"monday"}                     | expected one of [MONDAY,
          {"at":"noon"}                        | found 'noon', expected Instant
          {"table":{"x":[]}}                   | found 'x', expected Integer
          {"shape":{"java.io.File":{}}}        | expected an object with one of [Circle, Group, Nothing]
          {"shape":{"Nothing":{},"Group":{}}}  | found both 'Nothing' and 'Group', expected only one
          {"shape":{"Circle":{"radius":-1}}}   | negative radius
          {"flag":true,"flag":true}            | Duplicate
          {} {}                                | text after the end
          {"text":                             | JSON
          ` `                                  | empty
          """)
  void wrongInputNamesThePlaceAndTheRule(String json, String message) {
    assertThatThrownBy(() -> codec.decodeCommand(json.getBytes(StandardCharsets.UTF_8), All.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  @Test
  void whatCouldNotBeReadBackIsNotWritten() {
    Shape deep = new Nothing();
    for (int i = 0; i < 51; i++) {
      deep = new Group(List.of(deep));
    }
    for (Object value : List.of(List.of(1), new StringBuilder(), Double.NaN, deep)) {
      assertThatThrownBy(() -> codec.encode(value)).isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(() -> read("{\"Group\":{\"shapes\":[".repeat(10_000), Shape.class))
        .hasMessageContaining("nested deeper");
  }
}
