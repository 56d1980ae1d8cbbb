package io.balsa.machine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.charset.Charset;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the codec of values that people edit, and that the codec of state machines differs. */
class JsonWithDefaultsTest {
  private record Limit(int perMinute, Duration timeout, boolean enabled) {
    Limit {
      if (perMinute < 0) {
        throw new IllegalArgumentException("perMinute is negative");
      }
    }
  }

  private sealed interface Route {}

  private record Direct(Limit limit) implements Route {}

  private record Settings(
      String city,
      LocalDate since,
      Limit general,
      Optional<Limit> burst,
      List<Limit> steps,
      Map<String, Limit> plans,
      Map<Integer, Map<String, Optional<Route>>> routes) {}

  private static final Limit USUAL = new Limit(60, Duration.ofSeconds(2), true);
  private static final Limit GOLD = new Limit(600, Duration.ofSeconds(9), true);
  private static final Settings DEFAULTS =
      new Settings(
          "Bern",
          null,
          USUAL,
          Optional.of(GOLD),
          List.of(USUAL),
          Map.of("free", USUAL, "gold", GOLD),
          Map.of(1, Map.of("a", Optional.of(new Direct(GOLD)))));

  private final Codec codec = Codec.jsonWithDefaults(DEFAULTS);

  private static byte[] json(String text) {
    return text.replace('\'', '"').getBytes(UTF_8);
  }

  private Settings read(String text) {
    return codec.decode(json(text), Settings.class);
  }

  private List<String> warnings(String text) {
    return codec.warnings(json(text), Settings.class);
  }

  @Test
  void anOmittedComponentTakesItsDefaultAtAnyDepth() {
    String text =
        """
        {'burst': {'perMinute': 1}, 'plans': {'free': {}, 'gold': {'perMinute': 1}},
         'routes': {'1': {'a': {'Direct': {'limit': {'perMinute': 1}}}}}}""";
    Limit edited = new Limit(1, Duration.ofSeconds(9), true);

    Settings settings = read(text);

    assertThat(settings.burst()).contains(edited);
    assertThat(settings.plans()).isEqualTo(Map.of("free", USUAL, "gold", edited));
    assertThat(settings.routes().get(1).get("a")).contains(new Direct(edited));
    assertThat(warnings(text)).isEmpty();
  }

  @Test
  void aNewEntryAndAnElementOfAListHaveNoDefaultsAndARemovedEntryStaysAbsent() {
    String text = "{'plans': {'free': {}, 'new': {'perMinute': 1}}, 'steps': [{'perMinute': 1}]}";
    Limit bare = new Limit(1, null, false);

    assertThat(read(text).plans()).isEqualTo(Map.of("free", USUAL, "new", bare));
    assertThat(read(text).steps()).containsExactly(bare);
    assertThat(warnings(text))
        .satisfiesExactly(
            first ->
                assertThat(first).contains("/plans/new: the missing [timeout, enabled] have no"),
            second -> assertThat(second).contains("/steps/0: the missing [timeout, enabled]"));
  }

  @Test
  void aNullInPlaceOfADefaultIsGoodAndGetsAWarning() {
    String text = "{'city': null, 'since': null, 'burst': null, 'general': {'perMinute': null}}";

    Settings settings = read(text);

    assertThat(settings.city()).isNull();
    assertThat(settings.burst()).isEmpty();
    assertThat(settings.general()).isEqualTo(USUAL);
    assertThat(warnings(text))
        .satisfiesExactly(
            first -> assertThat(first).startsWith("JSON at /city: found null, but the default"),
            second -> assertThat(second).startsWith("JSON at /general/perMinute: found null"));
  }

  @Test
  void anObjectWithOnlyUnknownComponentsIsGoodAndGetsAWarning() {
    assertThat(read("{'general': {'pause': false}}")).isEqualTo(DEFAULTS);
    assertThat(warnings("{'general': {'pause': false}}"))
        .containsExactly(
            "JSON at /general: found only unknown components, expected some of"
                + " [perMinute, timeout, enabled]");
    assertThat(warnings("{'city': 'Chur', 'pause': false}")).isEmpty();
    assertThat(warnings("{'city': 'Chur', 'pause': true}"))
        .containsExactly("JSON at /pause: ignoring a component that this code does not know");
    assertThat(warnings("{'steps': [" + "{},".repeat(50) + "{}]}")).hasSize(10);
  }

  @ParameterizedTest
  @CsvSource({"5s, PT5S", "1m30s, PT1M30S", "1.5H, PT1H30M", "500us, PT0.0005S", "PT-1S, PT-1S"})
  void aDurationMayHaveUnitsButIsWrittenAsIso8601(String typed, String written) {
    Settings settings = read("{'general': {'timeout': '" + typed + "'}}");

    assertThat(new String(codec.encodeValue(settings.general()), UTF_8))
        .isEqualTo("{\"perMinute\":60,\"timeout\":\"" + written + "\",\"enabled\":true}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16", "UTF-16LE", "x-UTF-16LE-BOM"})
  void unicodeIsRead(String charset) {
    byte[] bytes = "{\"city\": \"Zürich \uFFFD\"}".getBytes(Charset.forName(charset));

    assertThat(codec.decode(bytes, Settings.class).city()).isEqualTo("Zürich \uFFFD");
  }

  @Test
  void malformedUtf8IsBad() {
    byte[] bytes = "{\n\"city\": \"Zürich\"}".getBytes(ISO_8859_1);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> codec.decode(bytes, Settings.class))
        .withMessage("JSON: the text must be in UTF-8 or UTF-16, but line 2 is not");
  }

  @Test
  void theDataOfStateMachinesDecodesWithoutTheseRules() {
    Codec plain = Codec.json();

    assertThat(plain.decode("\"Zürich\"".getBytes(ISO_8859_1), String.class))
        .isEqualTo("Z\uFFFDrich");
    for (String text : List.of("{'timeout': '5s'}", "{'perMinute': null}")) {
      assertThatIllegalArgumentException().isThrownBy(() -> plain.decode(json(text), Limit.class));
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> plain.decode(json("{'perMinute': -1}"), Limit.class))
        .withMessage("perMinute is negative");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'general': {'enabled': 'true'}}   | at /general/enabled: found the string 'true', expected true or false, without quotes
          {'general': {'perMinute': '500'}}  | found the string '500', expected int, a whole number of 32 bits, without quotes
          {'general': {'timeout': 5}}        | found '5', expected Duration, such as PT5S or 5s, in double quotes
          {'general': {'timeout': '5 sec'}}  | found '5 sec', expected Duration, such as PT5S or 5s
          {'since': '2.1.2030'}              | at /since: found '2.1.2030', expected LocalDate, such as 2030-01-02
          {'city': 5}                        | at /city: found '5', expected String, in double quotes
          {'plans': '{}'}                    | at /plans: found the string '{}', expected an object
          {'plans': {'a': {'perMinute': -1}}} | at /plans/a: Limit rejects the value: perMinute is negative
          {'general': {'timeot': '5s'}}      | at /general: found 'timeot', expected 'timeout': correct the name, or if older code had that component, annotate Limit with @Removed
          {'city' 'Chur'}                    | , at line 1, column 9
          """)
  void aMessageSaysWhatWasFoundWhereAndWhatToWrite(String text, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> read(text))
        .withMessageEndingWith(message);
  }
}
