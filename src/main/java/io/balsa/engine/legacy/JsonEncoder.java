package io.balsa.engine.legacy;

import com.fasterxml.jackson.core.io.NumberOutput;
import io.balsa.data.Checks;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Base64;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes a value as canonical JSON, exactly as release 0.3.0 did. It omits spaces and sorts sets
 * and maps, so that every member produces the same bytes.
 */
final class JsonEncoder {
  private final StringBuilder json = new StringBuilder();

  private JsonEncoder() {}

  static String encode(Object value, int depth) {
    JsonEncoder encoder = new JsonEncoder();
    encoder.value(value, depth);
    return encoder.json.toString();
  }

  private void value(Object value, int depth) {
    if (depth > JsonCodec.DEPTH_MAX) {
      throw new IllegalArgumentException("JSON: nested deeper than " + JsonCodec.DEPTH_MAX);
    }
    if (value == null
        || value instanceof Boolean
        || isWhole(value)
        || value instanceof BigDecimal) {
      json.append(value);
    } else if (value instanceof Record) {
      record(value, depth);
    } else if (value instanceof Double || value instanceof Float) {
      floating((Number) value);
    } else if (value instanceof Optional<?> optional) {
      value(optional.orElse(null), depth);
    } else if (value instanceof List<?> || value instanceof Set<?>) {
      Stream<String> elements =
          ((Collection<?>) value).stream().map(each -> encode(each, depth + 1));
      json.append(
          (value instanceof Set<?> ? elements.sorted() : elements)
              .collect(Collectors.joining(",", "[", "]")));
    } else if (value instanceof Map<?, ?> map) {
      map(map, depth);
    } else {
      quoted(
          value instanceof byte[] bytes ? Base64.getEncoder().encodeToString(bytes) : text(value));
    }
  }

  private static boolean isWhole(Object value) {
    return value instanceof Long
        || value instanceof Integer
        || value instanceof Short
        || value instanceof Byte
        || value instanceof BigInteger;
  }

  /**
   * Writes a float or double with Jackson, because {@code Double.toString} prints some numbers
   * differently from Java 19 on.
   */
  private void floating(Number number) {
    Checks.argument(Double.isFinite(number.doubleValue()), "JSON: has no number %s", number);
    json.append(
        number instanceof Float single
            ? NumberOutput.toString(single.floatValue(), true)
            : NumberOutput.toString(number.doubleValue(), true));
  }

  private void record(Object record, int depth) {
    RecordShape shape = RecordShape.of(record.getClass());
    if (shape.tag != null) {
      json.append('{');
      quoted(shape.tag).append(':');
    }
    json.append('{');
    for (int i = 0; i < shape.names.size(); i++) {
      json.append(i == 0 ? "" : ",");
      quoted(shape.names.get(i)).append(':');
      value(shape.component(record, i), depth + 1);
    }
    json.append(shape.tag == null ? "}" : "}}");
  }

  private void map(Map<?, ?> map, int depth) {
    SortedMap<String, Object> sorted = new TreeMap<>();
    map.forEach((key, value) -> sorted.put(isWhole(key) ? key.toString() : text(key), value));
    json.append('{');
    int start = json.length();
    sorted.forEach(
        (key, value) -> {
          json.append(json.length() == start ? "" : ",");
          quoted(key).append(':');
          value(value, depth + 1);
        });
    json.append('}');
  }

  private static String text(Object value) {
    if (value instanceof Enum<?> constant) {
      return constant.name();
    }
    if (value instanceof String
        || value instanceof UUID
        || value instanceof Instant
        || value instanceof Duration
        || value instanceof LocalDate) {
      return value.toString();
    }
    throw JsonDecoder.unsupported(
        value == null ? "null as the key of a map" : value.getClass().getName());
  }

  private StringBuilder quoted(String text) {
    json.append('"');
    text.codePoints()
        .forEach(
            c -> {
              if (c == '"' || c == '\\') {
                json.append('\\').appendCodePoint(c);
              } else if (c < ' '
                  || (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE)) {
                json.append("\\u").append(HexFormat.of().toHexDigits((char) c));
              } else {
                json.appendCodePoint(c);
              }
            });
    return json.append('"');
  }
}
