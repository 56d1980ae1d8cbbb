package io.balsa.machine;

import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads and writes the implementations of a sealed interface as JSON. A record is wrapped in an
 * object that names it, such as {@code {"Reserve":{"count":3}}}. An enum constant is written as a
 * string.
 */
final class JsonVariants extends JsonType {
  private static final String SEALING_ADVICE =
      "; if the value was stored before its type was sealed, wrap it in its record's name, or read"
          + " it as that record's class";

  private final Map<Class<?>, JsonType> byClass = new LinkedHashMap<>();
  private final JsonNames<RecordShape> records = new JsonNames<>();
  private final JsonNames<Object> constants = new JsonNames<>();
  private Unsupported ambiguity; // Null unless two variants have the same name.

  JsonVariants(Class<?> raw) {
    super(raw);
  }

  /** Returns the names of all variants of the sealed interfaces above a variant. */
  static Set<String> namesAround(Class<?> variant) {
    return sealedAbove(variant).flatMap(JsonVariants::namesBelow).collect(Collectors.toSet());
  }

  private static Stream<Class<?>> sealedAbove(Class<?> type) {
    return Stream.of(type.getInterfaces())
        .filter(Class::isSealed)
        .flatMap(parent -> Stream.concat(Stream.of(parent), sealedAbove(parent)));
  }

  private static Stream<String> namesBelow(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(JsonVariants::namesBelow)
        : Stream.of(JsonNames.encoded(type, type.getSimpleName()), type.getSimpleName());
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
      boolean isNamed =
          in.parser.currentToken() == JsonToken.START_OBJECT
              && in.parser.nextToken() == JsonToken.FIELD_NAME;
      if (!isNamed) {
        throw in.wrong("an object with " + records.expected());
      }
      return readWrapped(in, records, in.isCommand ? "" : SEALING_ADVICE);
    }
    Object constant = constants.get(in.parser.getText());
    if (constant == null) {
      throw in.wrong(constants.expected());
    }
    return constant;
  }

  /**
   * Reads a wrapped record, whose name is the current token.
   *
   * @param advice ends the error for a name that is no variant's
   */
  static Object readWrapped(JsonDecoder in, JsonNames<RecordShape> variants, String advice)
      throws IOException {
    String name = in.parser.getText();
    RecordShape variant = variants.get(name);
    if (variant == null) {
      IllegalArgumentException unknown = in.wrong("an object with " + variants.expected() + advice);
      in.parser.nextToken();
      String second = in.parser.skipChildren().nextFieldName();
      throw variants.get(second) == null ? unknown : in.conflict(second, name);
    }
    in.parser.nextToken();
    Object record = variant.readContent(in);
    String second = in.parser.nextFieldName();
    if (second != null) {
      // A merge patch adds its fields at the end, so the later of two variants is the wanted one.
      throw variants.get(second) == null ? in.conflict(name, second) : in.conflict(second, name);
    }
    return record;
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
