package io.balsa.machine;

import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Reads and writes the implementations of a sealed interface as JSON. A record is wrapped in an
 * object that names it, such as {@code {"Reserve":{"count":3}}}. An enum constant is written as a
 * string.
 */
final class JsonVariants extends JsonType {
  private final Map<Class<?>, JsonType> byClass = new LinkedHashMap<>();
  private final JsonNames<RecordShape> records = new JsonNames<>();
  private final JsonNames<Object> constants = new JsonNames<>();
  private Unsupported ambiguity; // Null unless two variants have the same name.

  JsonVariants(Class<?> raw) {
    super(raw);
  }

  void add(JsonType variant) {
    if (byClass.putIfAbsent(variant.raw, variant) != null) {
      return; // The variant was already added through another subinterface.
    }
    try {
      if (variant instanceof RecordShape record) {
        record.addTo(records);
      } else if (variant instanceof JsonScalar scalar && variant.raw.isEnum()) {
        for (Object constant : variant.raw.getEnumConstants()) {
          constants.add(scalar.nameOf(constant), ((Enum<?>) constant).name(), constant);
        }
      } else if (!(variant instanceof Unsupported)) {
        byClass.put(variant.raw, new Unsupported(variant.raw));
      }
    } catch (IllegalArgumentException e) {
      ambiguity = new Unsupported(raw, e.getMessage() + " in " + raw.getName());
    }
  }

  @Override
  Object read(JsonDecoder in) throws IOException {
    if (ambiguity != null) {
      return ambiguity.read(in);
    }
    if (constants.isEmpty() || in.parser.currentToken() != JsonToken.VALUE_STRING) {
      return RecordShape.readWrapped(in, records);
    }
    Object constant = constants.get(in.parser.getText());
    if (constant == null) {
      throw in.wrong(constants.expected());
    }
    return constant;
  }

  @Override
  void write(JsonEncoder out, Object value) {
    JsonType variant = ambiguity != null ? ambiguity : byClass.get(JsonTypes.classOf(value));
    if (variant == null) {
      out.unreadable(value, value.getClass().getName() + " extends a type that is not sealed");
    } else {
      variant.write(out, value);
    }
  }

  @Override
  void check(String path, Set<JsonType> seen) {
    if (ambiguity != null) {
      ambiguity.check(path, seen);
    }
    for (JsonType variant : byClass.values()) {
      variant.check(path, seen);
    }
  }
}
