package io.balsa.engine.legacy;

import io.balsa.data.Checks;
import io.balsa.machine.Codec;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/**
 * Converts a state machine's commands, results and values to and from JSON exactly as the default
 * codec of release 0.3.0 did. Commands logged in that release's format must have the same effect on
 * every member, so this behaviour must not change.
 */
final class JsonCodec implements Codec {
  static final JsonCodec INSTANCE = new JsonCodec();
  static final int DEPTH_MAX = 100;

  private JsonCodec() {}

  @Override
  public byte[] encode(Object value) {
    Checks.argument(
        !(value instanceof Collection<?>
            || value instanceof Map<?, ?>
            || value instanceof Optional<?>),
        "JSON: a list, set, map or optional must be a component of a record, which declares the type of its elements");
    return JsonEncoder.encode(value, 0).getBytes(StandardCharsets.UTF_8);
  }

  @Override
  @SuppressWarnings("unchecked") // Class.cast fails for primitive types such as long.class.
  public <T> T decode(byte[] bytes, Class<T> type) {
    return (T) JsonDecoder.decode(bytes, type);
  }
}
