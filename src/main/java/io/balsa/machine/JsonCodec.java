package io.balsa.machine;

import io.balsa.data.Checks;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The default codec. Its bytes are stored, so their format must never change. That rules out a
 * mapping library, whose version the application chooses; Jackson only parses.
 */
final class JsonCodec implements Codec {
  static final JsonCodec INSTANCE = new JsonCodec(null);
  static final int DEPTH_MAX = 100;
  static final int DIGITS_MAX = 1_000;
  // Arithmetic with 1e999999999 would hold up the machine.
  static final int SCALE_MAX = 1_000;
  static final int KEY_CHARS_MAX = 50_000;
  static final int STRING_CHARS_MAX = 20_000_000;

  private static final Set<Class<?>> SUPERCLASSES = Set.of(Number.class, Record.class, Enum.class);
  private static final String CONTAINER_RULE =
      "a list, set, map or optional must be a component of a record, which declares the type of its elements";

  private final Object defaults; // Null unless people edit the values.

  JsonCodec(Object defaults) {
    this.defaults = defaults;
  }

  @Override
  public void check(MachineType<?, ?> type) {
    checkTopLevel(type.commands());
    JsonTypes.of(type.commands()).check(type.commands().getSimpleName(), new HashSet<>());

    // A result is encoded by its own class, and an HTTP client needs no Java type to read it.
    Class<?> results = type.results();
    checkTopLevel(results);
    if (!results.isInterface()
        && !SUPERCLASSES.contains(results)
        && JsonTypes.of(results) instanceof JsonType.Unsupported unsupported) {
      unsupported.check(results.getSimpleName(), new HashSet<>());
    }
  }

  private static void checkTopLevel(Class<?> type) {
    Checks.argument(
        !Collection.class.isAssignableFrom(type)
            && !Map.class.isAssignableFrom(type)
            && type != Optional.class,
        "JSON at %s: %s",
        type.getSimpleName(),
        CONTAINER_RULE);
  }

  @Override
  public byte[] encode(Object value) {
    return JsonEncoder.encode(topLevel(value), /* isStrict= */ false);
  }

  @Override
  public byte[] encodeValue(Object value) {
    return JsonEncoder.encode(topLevel(value), /* isStrict= */ true);
  }

  @Override
  public List<String> warnings(byte[] bytes, Class<?> type) {
    return defaults == null ? List.of() : JsonDecoder.warnings(bytes, type, defaults);
  }

  @Override
  public ValueConverter newValueConverter() {
    return new JsonValueConverter(defaults);
  }

  static Object topLevel(Object value) {
    if (value instanceof Collection<?>
        || value instanceof Map<?, ?>
        || value instanceof Optional<?>) {
      throw new IllegalArgumentException("JSON: " + CONTAINER_RULE);
    }
    return value;
  }

  @Override
  @SuppressWarnings("unchecked") // Class.cast fails for long.class and its like.
  public <T> T decode(byte[] bytes, Class<T> type) {
    return (T)
        JsonDecoder.decode(bytes, type, /* isCommand= */ false, RecordTracker.NONE, defaults);
  }

  @Override
  @SuppressWarnings("unchecked")
  public <T> T decodeCommand(byte[] bytes, Class<T> type) {
    return (T) JsonDecoder.decode(bytes, type, /* isCommand= */ true, RecordTracker.NONE, defaults);
  }
}
