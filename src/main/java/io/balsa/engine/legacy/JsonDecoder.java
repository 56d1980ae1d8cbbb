package io.balsa.engine.legacy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.balsa.data.Checks;
import io.balsa.data.Text;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Parses JSON into a value of a given Java type, exactly as release 0.3.0 did. It instantiates only
 * classes that the type refers to, or permits as a sealed interface, so the input cannot choose an
 * arbitrary class.
 */
final class JsonDecoder {
  // Arithmetic with 1e999999999 would hold up the whole cluster.
  private static final int SCALE_MAX = 1_000;
  private static final int QUOTED_CHARS_MAX = 60;
  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          // Jackson's table of field names is shared, so whether it rejects an input depends on
          // earlier inputs.
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .build();

  private static final Map<Class<?>, Function<String, Object>> NUMBERS =
      Map.ofEntries(
          Map.entry(long.class, Long::valueOf),
          Map.entry(Long.class, Long::valueOf),
          Map.entry(int.class, Integer::valueOf),
          Map.entry(Integer.class, Integer::valueOf),
          Map.entry(short.class, Short::valueOf),
          Map.entry(Short.class, Short::valueOf),
          Map.entry(byte.class, Byte::valueOf),
          Map.entry(Byte.class, Byte::valueOf),
          Map.entry(double.class, text -> finite(Double.valueOf(text))),
          Map.entry(Double.class, text -> finite(Double.valueOf(text))),
          Map.entry(float.class, text -> finite(Float.valueOf(text))),
          Map.entry(Float.class, text -> finite(Float.valueOf(text))),
          Map.entry(BigInteger.class, BigInteger::new),
          Map.entry(BigDecimal.class, JsonDecoder::decimal));
  private static final Map<Class<?>, Function<String, Object>> TEXTS =
      Map.of(
          String.class, text -> text,
          // Vert.x writes Base64 with the URL-safe alphabet.
          byte[].class,
              text -> Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/')),
          UUID.class, UUID::fromString,
          Instant.class, Instant::parse,
          Duration.class, Duration::parse,
          LocalDate.class, LocalDate::parse);

  private static final ClassValue<SortedMap<String, Class<?>>> VARIANTS =
      new ClassValue<>() {
        @Override
        protected SortedMap<String, Class<?>> computeValue(Class<?> type) {
          SortedMap<String, Class<?>> variants = new TreeMap<>();
          addVariants(type, variants);
          return variants;
        }
      };

  private final JsonParser parser;

  private JsonDecoder(JsonParser parser) {
    this.parser = parser;
  }

  static Object decode(byte[] bytes, Class<?> type) {
    try (JsonParser parser = FACTORY.createParser(bytes)) {
      Checks.argument(parser.nextToken() != null, "JSON: empty, expected %s", type.getSimpleName());
      Object value = new JsonDecoder(parser).value(type, 0);
      Checks.argument(parser.nextToken() == null, "JSON: text after the end of the value");
      return value;
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("JSON: " + e.getOriginalMessage(), e);
    } catch (IOException e) {
      throw new IllegalArgumentException("JSON: " + e.getMessage(), e); // Invalid encoding.
    }
  }

  /** Reads the value that begins with the current token. */
  private Object value(Type type, int depth) throws IOException {
    if (depth > JsonCodec.DEPTH_MAX) {
      throw new IllegalArgumentException("JSON: nested deeper than " + JsonCodec.DEPTH_MAX);
    }
    Class<?> raw = raw(type);
    JsonToken token = parser.currentToken();
    if (raw == Optional.class) {
      return Optional.ofNullable(value(argument(type, 0), depth));
    }
    if (token == JsonToken.VALUE_NULL && !raw.isPrimitive()) {
      return null;
    }
    if (raw.isRecord() && RecordShape.of(raw).tag == null) {
      return record(raw, depth);
    }
    if (raw.isRecord() || (raw.isInterface() && raw.isSealed())) {
      return variant(VARIANTS.get(raw), depth);
    }
    if (raw == List.class || raw == Set.class) {
      List<Object> elements = elements(argument(type, 0), depth);
      return raw == List.class
          ? Collections.unmodifiableList(elements)
          : Collections.unmodifiableSet(new LinkedHashSet<>(elements));
    }
    if (raw == Map.class) {
      return map(raw(argument(type, 0)), argument(type, 1), depth);
    }
    if (raw == boolean.class || raw == Boolean.class) {
      expect(token.isBoolean(), "true or false");
      return token == JsonToken.VALUE_TRUE;
    }
    Function<String, Object> reader = reader(raw);
    expect(
        NUMBERS.containsKey(raw) ? token.isNumeric() : token == JsonToken.VALUE_STRING,
        expected(raw));
    return scalar(reader, raw);
  }

  private Object record(Class<?> type, int depth) throws IOException {
    expect(parser.currentToken() == JsonToken.START_OBJECT, "an object");
    RecordShape shape = RecordShape.of(type);
    Object[] components = shape.types.stream().map(JsonDecoder::missing).toArray();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      int index = shape.names.indexOf(parser.getText());
      if (index < 0) {
        throw wrong("one of " + shape.names);
      }
      parser.nextToken();
      components[index] = value(shape.types.get(index), depth + 1);
    }
    return shape.create(components);
  }

  /** Returns the default for a missing record component, so that later code can add components. */
  private static Object missing(Type type) {
    Class<?> raw = raw(type);
    if (raw.isPrimitive()) {
      return Array.get(Array.newInstance(raw, 1), 0);
    }
    if (raw == List.class || raw == Set.class) {
      return raw == List.class ? List.of() : Set.of();
    }
    return raw == Map.class ? Map.of() : raw == Optional.class ? Optional.empty() : null;
  }

  private Object variant(SortedMap<String, Class<?>> variants, int depth) throws IOException {
    boolean isNamed =
        parser.currentToken() == JsonToken.START_OBJECT
            && parser.nextToken() == JsonToken.FIELD_NAME;
    Class<?> type = isNamed ? variants.get(parser.getText()) : null;
    if (type == null) {
      throw wrong("an object with one of " + variants.keySet());
    }
    parser.nextToken();
    Object record = record(type, depth);
    expect(parser.nextToken() == JsonToken.END_OBJECT, "no second field");
    return record;
  }

  private static void addVariants(Class<?> type, Map<String, Class<?>> variants) {
    if (type.isRecord()) {
      Class<?> other = variants.put(type.getSimpleName(), type);
      Checks.argument(
          other == null || other == type, "JSON: %s has the same simple name as %s", type, other);
    } else if (type.isInterface() && type.isSealed()) {
      Stream.of(type.getPermittedSubclasses()).forEach(each -> addVariants(each, variants));
    } else {
      throw unsupported(type.getName() + " in a sealed interface");
    }
  }

  private List<Object> elements(Type type, int depth) throws IOException {
    expect(parser.currentToken() == JsonToken.START_ARRAY, "an array");
    List<Object> elements = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      elements.add(value(type, depth + 1));
    }
    return elements;
  }

  private Map<Object, Object> map(Class<?> keyType, Type valueType, int depth) throws IOException {
    expect(parser.currentToken() == JsonToken.START_OBJECT, "an object");
    Map<Object, Object> map = new LinkedHashMap<>();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      Object key = scalar(reader(keyType), keyType);
      parser.nextToken();
      map.put(key, value(valueType, depth + 1));
    }
    return Collections.unmodifiableMap(map);
  }

  private static Function<String, Object> reader(Class<?> type) {
    if (type.isEnum()) {
      return name ->
          Stream.of(type.getEnumConstants())
              .filter(constant -> ((Enum<?>) constant).name().equals(name))
              .findFirst()
              .orElseThrow(IllegalArgumentException::new);
    }
    Function<String, Object> reader = NUMBERS.getOrDefault(type, TEXTS.get(type));
    if (reader == null) {
      throw unsupported(type.getName());
    }
    return reader;
  }

  private Object scalar(Function<String, Object> reader, Class<?> type) throws IOException {
    try {
      return reader.apply(parser.getText());
    } catch (IllegalArgumentException | DateTimeException e) {
      throw wrong(expected(type));
    }
  }

  private static Object finite(Number number) {
    Checks.argument(Double.isFinite(number.doubleValue()), "out of range");
    return number;
  }

  private static Object decimal(String text) {
    BigDecimal number = new BigDecimal(text);
    Checks.argument(Math.abs((long) number.scale()) <= SCALE_MAX, "out of range");
    return number;
  }

  private static String expected(Class<?> type) {
    return type.isEnum()
        ? "one of "
            + Stream.of(type.getEnumConstants()).map(each -> ((Enum<?>) each).name()).toList()
        : type.getSimpleName();
  }

  private static Class<?> raw(Type type) {
    if (type instanceof ParameterizedType generic) {
      return raw(generic.getRawType());
    }
    if (type instanceof Class<?> plain) {
      return plain;
    }
    throw unsupported(type.getTypeName());
  }

  private static Type argument(Type type, int index) {
    if (type instanceof ParameterizedType generic) {
      return generic.getActualTypeArguments()[index];
    }
    throw unsupported(type.getTypeName() + " without the type of its elements");
  }

  private void expect(boolean holds, String expected) throws IOException {
    if (!holds) {
      throw wrong(expected);
    }
  }

  private IllegalArgumentException wrong(String expected) throws IOException {
    String found = parser.getText();
    String path = parser.getParsingContext().pathAsPointer().toString();
    return new IllegalArgumentException(
        Text.format(
            "JSON%s: found '%s', expected %s",
            path.isEmpty() ? "" : " at " + path,
            found.length() > QUOTED_CHARS_MAX
                ? found.substring(0, QUOTED_CHARS_MAX) + "..."
                : found,
            expected));
  }

  static IllegalArgumentException unsupported(String what) {
    return new IllegalArgumentException(
        "JSON: " + what + " is not supported: use a record, or a Codec of your own");
  }
}
