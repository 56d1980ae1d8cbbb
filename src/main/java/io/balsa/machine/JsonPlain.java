package io.balsa.machine;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.NumberOutput;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;

/**
 * Reads and writes JSON for values whose declared type is {@code Object}. It supports only strings,
 * numbers, booleans, lists and maps, because no other type can be recognized from the JSON alone.
 */
final class JsonPlain extends JsonType {
  static final JsonType INSTANCE = new JsonPlain();

  private JsonPlain() {
    super(Object.class);
  }

  @Override
  Object read(JsonDecoder in) throws IOException {
    JsonToken token = in.parser.currentToken();
    if (token.isStructStart()) {
      return JsonTypes.of(token == JsonToken.START_ARRAY ? List.class : Map.class).read(in);
    }
    if (token == JsonToken.VALUE_NUMBER_INT) {
      return in.parser.getNumberValue();
    }
    if (token == JsonToken.VALUE_NUMBER_FLOAT) {
      return fraction(in);
    }
    return token.isBoolean() ? Boolean.valueOf(token == JsonToken.VALUE_TRUE) : in.parser.getText();
  }

  /**
   * Reads a fractional number as a double, or as a {@code BigDecimal} if a double would lose
   * digits.
   */
  private static Object fraction(JsonDecoder in) throws IOException {
    BigDecimal exact = (BigDecimal) JsonTypes.of(BigDecimal.class).read(in);
    double nearest = Double.parseDouble(in.parser.getText());
    if (Double.isFinite(nearest)
        && new BigDecimal(NumberOutput.toString(nearest, true)).compareTo(exact) == 0) {
      return nearest;
    }
    return exact;
  }

  @Override
  void write(JsonEncoder out, Object value) {
    if (value instanceof List<?> || value instanceof Map<?, ?>) {
      JsonTypes.of(value instanceof List<?> ? List.class : Map.class).write(out, value);
    } else if (value instanceof String || value instanceof Boolean || value instanceof Number) {
      out.undeclared(value);
    } else {
      out.unreadable(
          value,
          "found a "
              + value.getClass().getName()
              + ", expected a string, number, boolean, list or map, as no other type is declared");
    }
  }
}
