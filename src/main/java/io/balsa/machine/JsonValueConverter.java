package io.balsa.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Converts the stored values of one command to and from JSON. Most commands read no unknown
 * component, so {@link UnknownComponents} takes over only when the first one appears.
 */
final class JsonValueConverter implements Codec.ValueConverter, RecordTracker {
  private final List<Consumer<UnknownComponents>> earlierReads = new ArrayList<>();
  private final Object defaults; // See JsonDecoder.
  private UnknownComponents unknown; // Null until the command reads one.

  JsonValueConverter(Object defaults) {
    this.defaults = defaults;
  }

  @Override
  @SuppressWarnings("unchecked") // Class.cast fails for long.class and its like.
  public <T> T decode(String key, byte[] bytes, Class<T> type) {
    if (unknown == null) {
      Object value = JsonDecoder.decode(bytes, type, /* isCommand= */ false, this, defaults);
      if (unknown == null) {
        earlierReads.add(later -> later.decode(key, bytes, type, defaults));
        return (T) value;
      }
      // A record that replaces one of these must not be mistaken for a new record.
      earlierReads.forEach(read -> read.accept(unknown));
    }
    return (T) unknown.decode(key, bytes, type, defaults);
  }

  @Override
  public void unknownComponent(String name, String json, boolean isSet) {
    if (unknown == null) {
      unknown = new UnknownComponents();
    }
  }

  @Override
  public byte[] encode(String key, Object value) {
    return unknown == null
        ? JsonCodec.INSTANCE.encodeValue(value)
        : unknown.encode(key, JsonCodec.topLevel(value));
  }

  @Override
  public void delete(String key) {
    if (unknown != null) {
      unknown.delete(key);
    }
  }

  @Override
  public void finish() {
    if (unknown != null) {
      unknown.checkNoneIsLost();
    }
  }
}
