package io.balsa.machine;

import com.fasterxml.jackson.core.JsonToken;
import io.balsa.data.Checks;
import java.io.IOException;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Supplier;

/**
 * Reads and writes Java maps as JSON objects. The keys become field names, so they must be scalars
 * such as strings, numbers or enums.
 */
final class JsonMap extends JsonType {
  private static final Map<Class<?>, Supplier<Map<Object, Object>>> FACTORIES =
      Map.of(
          Map.class, LinkedHashMap::new,
          HashMap.class, HashMap::new,
          LinkedHashMap.class, LinkedHashMap::new,
          SortedMap.class, TreeMap::new,
          NavigableMap.class, TreeMap::new,
          TreeMap.class, TreeMap::new,
          ConcurrentMap.class, ConcurrentHashMap::new,
          ConcurrentHashMap.class, ConcurrentHashMap::new);

  private final JsonType keys;
  private final JsonType values;
  private final Supplier<Map<Object, Object>> factory;
  private final boolean isSorted;

  JsonMap(Class<?> raw, JsonType keys, JsonType values) {
    super(raw);
    this.keys = keys instanceof JsonPlain ? JsonTypes.of(String.class) : keys;
    this.values = values;
    factory = raw == EnumMap.class ? this::enumMap : FACTORIES.get(raw);
    isSorted = SortedMap.class.isAssignableFrom(raw);
    Checks.argument(raw != EnumMap.class || keys.raw.isEnum(), "an EnumMap must declare its enum");
    Checks.argument(
        !isSorted || Comparable.class.isAssignableFrom(this.keys.raw),
        "a sorted map needs Comparable keys, found %s",
        keys.raw.getName());
  }

  static boolean supports(Class<?> type) {
    return type == EnumMap.class || FACTORIES.containsKey(type);
  }

  @SuppressWarnings({"unchecked", "rawtypes"}) // The enum is known only at run time.
  private Map<Object, Object> enumMap() {
    return new EnumMap(keys.raw);
  }

  @Override
  Object read(JsonDecoder in) throws IOException {
    in.expectToken(JsonToken.START_OBJECT, "an object");
    Map<?, ?> defaults = in.defaults instanceof Map<?, ?> entries ? entries : Map.of();
    Map<Object, Object> map = factory.get();
    while (in.parser.nextToken() == JsonToken.FIELD_NAME) {
      if (!(keys instanceof JsonScalar scalar)) {
        throw in.refusal(keyRule(keys.raw));
      }
      String name = in.parser.getText();
      Object key = scalar.parse(in);
      in.parser.nextToken();
      Object value = in.nested(values, name, defaults.get(key));
      in.expect(value != null || !(map instanceof ConcurrentMap<?, ?>), "a value");
      map.put(key, value);
    }
    return raw == Map.class ? Collections.unmodifiableMap(map) : map;
  }

  @Override
  Object missing() {
    return raw == Map.class ? Map.of() : factory.get();
  }

  @Override
  void write(JsonEncoder out, Object value) {
    Map<?, ?> map = (Map<?, ?>) value;
    if (isSorted) {
      out.checkOrder(((SortedMap<?, ?>) map).comparator());
    }
    Map<String, Object> byName =
        raw == LinkedHashMap.class ? new LinkedHashMap<>() : new TreeMap<>();
    map.forEach((key, each) -> byName.put(name(out, key), each));
    if (out.isStrict && byName.size() < map.size()) {
      throw out.refusal("two keys of the map have the same text");
    }
    out.json.append('{');
    for (Map.Entry<String, Object> entry : byName.entrySet()) {
      out.separate();
      out.string(entry.getKey(), JsonCodec.KEY_CHARS_MAX);
      out.json.append(':');
      out.nested(values, entry.getValue(), entry.getKey());
    }
    out.json.append('}');
  }

  private String name(JsonEncoder out, Object key) {
    if (key == null) {
      throw out.refusal("null is not supported as the key of a map");
    }
    if (out.isStrict && !keys.raw.isInstance(key)) {
      throw out.refusal(
          "found a " + key.getClass().getName() + " as a key, expected " + keys.raw.getName());
    }
    JsonType type = out.isStrict ? keys : JsonTypes.ofValue(key);
    if (!(type instanceof JsonScalar scalar)) {
      throw out.refusal(keyRule(type.raw));
    }
    String name = scalar.print(out, key);
    // Jackson accepts an unpaired surrogate in a string, but not in a field name.
    if (out.isStrict
        && name.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
      throw out.refusal("a key of the map has half of a surrogate pair, expected Unicode text");
    }
    return name;
  }

  @Override
  void check(String path, Set<JsonType> seen) {
    Checks.argument(keys instanceof JsonScalar, "JSON at %s: %s", path, keyRule(keys.raw));
    values.check(path, seen);
  }

  private static String keyRule(Class<?> type) {
    return type.getName() + " is not supported as the key of a map: use a string, number or enum";
  }
}
