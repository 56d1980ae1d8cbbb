package io.balsa.machine;

import static java.util.Map.entry;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.NumberOutput;
import io.balsa.names.Quantities;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.Temporal;
import java.util.Base64;
import java.util.Currency;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/**
 * Reads and writes Java values that are a single JSON string, number or boolean, such as
 * primitives, enums, UUIDs and dates. Only these types can be map keys.
 */
final class JsonScalar extends JsonType {
  private enum Token {
    NUMBER,
    BOOLEAN,
    STRING
  }

  /** Converts one type to and from text. The parser throws or returns null for invalid text. */
  private record Format(
      Token token, String expected, Function<String, ?> parser, Function<Object, String> printer) {}

  private static final Map<Class<?>, Format> FORMATS = new HashMap<>();
  private static final Map<Class<?>, String> ADVICE =
      Map.ofEntries(
          entry(Integer.class, ", a whole number of 32 bits"),
          entry(Long.class, ", a whole number of 64 bits"),
          entry(Duration.class, ", such as PT5S"),
          entry(Period.class, ", such as P1M"),
          entry(Instant.class, ", such as 2030-01-02T03:04:05Z"),
          entry(LocalDate.class, ", such as 2030-01-02"),
          entry(LocalTime.class, ", such as 03:04"),
          entry(LocalDateTime.class, ", such as 2030-01-02T03:04"),
          entry(OffsetDateTime.class, ", such as 2030-01-02T03:04+01:00"),
          entry(ZonedDateTime.class, ", such as 2030-01-02T03:04+01:00[Europe/Paris]"),
          entry(ZoneId.class, ", such as Europe/Paris"));

  static {
    number(Long.class, Long::valueOf);
    number(Integer.class, Integer::valueOf);
    number(Short.class, Short::valueOf);
    number(Byte.class, Byte::valueOf);
    number(BigInteger.class, BigInteger::new);
    number(BigDecimal.class, BigDecimal::new);
    // Double.toString prints some numbers differently from Java 19 on.
    add(Token.NUMBER, Double.class, Double::valueOf, each -> NumberOutput.toString(each, true));
    add(Token.NUMBER, Float.class, Float::valueOf, each -> NumberOutput.toString(each, true));
    FORMATS.put(
        Boolean.class,
        new Format(
            Token.BOOLEAN,
            "true or false",
            Map.of("true", true, "false", false)::get,
            Object::toString));
    string(Void.class, text -> null);
    string(String.class, text -> text);
    string(Character.class, text -> text.length() == 1 ? text.charAt(0) : null);
    string(UUID.class, UUID::fromString);
    string(URI.class, URI::create);
    string(Currency.class, Currency::getInstance);
    string(Instant.class, Instant::parse);
    string(Duration.class, Duration::parse);
    string(Period.class, Period::parse);
    string(LocalDate.class, LocalDate::parse);
    string(LocalTime.class, LocalTime::parse);
    string(LocalDateTime.class, LocalDateTime::parse);
    string(OffsetTime.class, OffsetTime::parse);
    string(OffsetDateTime.class, OffsetDateTime::parse);
    string(ZonedDateTime.class, ZonedDateTime::parse);
    string(ZoneId.class, ZoneId::of);
    string(ZoneOffset.class, ZoneOffset::of);
    string(MonthDay.class, MonthDay::parse);
    // After the year 9999, Year.parse and YearMonth.parse need a sign that toString omits.
    string(Year.class, text -> Year.of(Integer.parseInt(text)));
    add(
        Token.STRING,
        YearMonth.class,
        YearMonth::parse,
        month -> (month.getYear() > 9999 ? "+" : "") + month);
    add(Token.STRING, Locale.class, JsonScalar::locale, Locale::toLanguageTag);
    add(Token.STRING, byte[].class, JsonScalar::bytes, Base64.getEncoder()::encodeToString);
  }

  private final Format format;
  private final Object zero; // Null unless the type is primitive.
  private final String expected;

  private JsonScalar(Class<?> type, Format format) {
    super(wrapper(type));
    this.format = format;
    boolean hasZero = type.isPrimitive() && type != void.class;
    zero = hasZero ? Array.get(Array.newInstance(type, 1), 0) : null;
    expected = hasZero && type != boolean.class ? type.getName() : format.expected();
  }

  static boolean supports(Class<?> type) {
    return type.isEnum() || FORMATS.containsKey(wrapper(type));
  }

  static JsonScalar of(Class<?> type) throws NoSuchFieldException {
    return new JsonScalar(type, type.isEnum() ? constants(type) : FORMATS.get(wrapper(type)));
  }

  @Override
  Object read(JsonDecoder in) throws IOException {
    JsonToken token = in.parser.currentToken();
    boolean isOfKind =
        switch (format.token()) {
          case NUMBER -> token.isNumeric();
          case BOOLEAN -> token.isBoolean();
          case STRING -> token == JsonToken.VALUE_STRING;
        };
    if (!isOfKind) {
      String quotes = token == JsonToken.VALUE_STRING ? ", without quotes" : "";
      throw in.wrongKind(
          advice(in) + (format.token() == Token.STRING ? ", in double quotes" : quotes));
    }
    return parse(in);
  }

  /** Parses the current token's text, which may be a map's key. */
  Object parse(JsonDecoder in) throws IOException {
    Object value = parseOrNull(in.parser.getText());
    if (value == null && in.isCommand) {
      value = respelled(in).map(this::parseOrNull).orElse(null);
    }
    if (value == null && takesUnits(in)) {
      value = Quantities.duration(in.parser.getText()).orElse(null);
    }
    if (value == null || !isFinite(value) || !isWithinScale(value)) {
      throw in.wrong(advice(in));
    }
    return value;
  }

  private boolean takesUnits(JsonDecoder in) {
    return in.isEdited && raw == Duration.class;
  }

  private String advice(JsonDecoder in) {
    return expected + ADVICE.getOrDefault(raw, "") + (takesUnits(in) ? " or 5s" : "");
  }

  private Optional<String> respelled(JsonDecoder in) throws IOException {
    if (in.parser.currentToken() == JsonToken.VALUE_NUMBER_FLOAT) {
      return JsonSpellings.wholeNumber(in.parser.getText());
    }
    return Temporal.class.isAssignableFrom(raw)
        ? JsonSpellings.dateTime(in.parser.getText())
        : Optional.empty();
  }

  private Object parseOrNull(String text) {
    try {
      return format.parser().apply(text);
    } catch (RuntimeException e) {
      return null;
    }
  }

  @Override
  Object readNull(JsonDecoder in) throws IOException {
    in.expect(zero == null, expected);
    return null;
  }

  @Override
  boolean isPrimitive() {
    return zero != null;
  }

  @Override
  Object missing() {
    return zero;
  }

  @Override
  void write(JsonEncoder out, Object value) {
    String text = print(out, value);
    if (format.token() == Token.STRING) {
      out.string(text, JsonCodec.STRING_CHARS_MAX);
    } else {
      out.literal(text);
    }
  }

  String print(JsonEncoder out, Object value) {
    if (!isFinite(value)) {
      throw out.refusal("has no number " + value);
    }
    if (out.isStrict && !isWithinScale(value)) {
      throw out.refusal(
          "found a scale of "
              + ((BigDecimal) value).scale()
              + ", expected at most "
              + JsonCodec.SCALE_MAX
              + " either way");
    }
    String text = format.printer().apply(value);
    // The constructors of Locale and URI accept parts that their text form does not preserve.
    if (out.isStrict
        && (value instanceof Locale || value instanceof URI)
        && !value.equals(parseOrNull(text))) {
      throw out.refusal("the " + expected + " '" + value + "' is not well-formed");
    }
    return text;
  }

  private static boolean isFinite(Object value) {
    return !(value instanceof Double || value instanceof Float)
        || Double.isFinite(((Number) value).doubleValue());
  }

  private static boolean isWithinScale(Object value) {
    return !(value instanceof BigDecimal decimal)
        || Math.abs((long) decimal.scale()) <= JsonCodec.SCALE_MAX;
  }

  private static Format constants(Class<?> type) throws NoSuchFieldException {
    Object[] constants = type.getEnumConstants();
    JsonNames<Object> names = new JsonNames<>();
    Map<Object, String> byConstant = new HashMap<>();
    for (Object constant : constants) {
      String name = ((Enum<?>) constant).name();
      byConstant.put(constant, JsonNames.encoded(type.getField(name), name));
      names.add(byConstant.get(constant), name, constant);
    }
    return new Format(Token.STRING, names.expected(), names::get, byConstant::get);
  }

  /** Returns the encoded name of a constant of this enum. */
  String nameOf(Object constant) {
    return format.printer().apply(constant);
  }

  private static Locale locale(String tag) {
    return new Locale.Builder().setLanguageTag(tag).build();
  }

  /** Decodes Base64 in either alphabet, because Vert.x writes the URL-safe alphabet. */
  private static byte[] bytes(String base64) {
    return Base64.getDecoder().decode(base64.replace('-', '+').replace('_', '/'));
  }

  private static Class<?> wrapper(Class<?> type) {
    return type.isPrimitive() ? MethodType.methodType(type).wrap().returnType() : type;
  }

  private static <T> void number(Class<T> type, Function<String, T> parser) {
    add(Token.NUMBER, type, parser, Object::toString);
  }

  private static <T> void string(Class<T> type, Function<String, T> parser) {
    add(Token.STRING, type, parser, Object::toString);
  }

  private static <T> void add(
      Token token, Class<T> type, Function<String, T> parser, Function<T, String> printer) {
    FORMATS.put(
        type,
        new Format(token, type.getSimpleName(), parser, value -> printer.apply(type.cast(value))));
  }
}
