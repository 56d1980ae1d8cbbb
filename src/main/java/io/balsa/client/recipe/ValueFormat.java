package io.balsa.client.recipe;

import io.balsa.client.ErrorKinds;
import io.balsa.client.KeyValue;
import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientErrors;
import io.balsa.machine.Codec;
import io.vertx.core.buffer.Buffer;
import java.util.Objects;
import java.util.Optional;

/**
 * Converts a typed value to and from the JSON in its key. The methods take the key as it was read,
 * or null if it is missing, and throw a {@code RefusedException} of the kind {@code bad-value}.
 * This class is thread-safe.
 */
final class ValueFormat<T> {
  private static final int CONFLICT = 409;

  private final String key;
  private final Class<T> type;
  private final byte[] defaults;
  private final Codec codec;

  /** Throws a {@code RefusedException} of the kind {@code invalid} if the type is not supported. */
  ValueFormat(String key, Class<T> type, T defaults) {
    this.key = key;
    this.type = Objects.requireNonNull(type, "type");
    try {
      this.defaults = Codec.json().encodeValue(Objects.requireNonNull(defaults, "defaults"));
      this.codec = Codec.jsonWithDefaults(Codec.json().decode(this.defaults, type));
    } catch (IllegalArgumentException e) {
      throw ClientErrors.invalid("the defaults of " + key + " cannot be stored: " + e.getMessage());
    }
  }

  private ValueFormat(String key, ValueFormat<T> other) {
    this.key = key;
    this.type = other.type;
    this.defaults = other.defaults;
    this.codec = other.codec;
  }

  /** Returns the same format for another key. */
  ValueFormat<T> withKey(String other) {
    return new ValueFormat<>(other, this);
  }

  String key() {
    return key;
  }

  private RefusedException badValue(String problem, String reason) {
    return ClientErrors.refused(
        CONFLICT, ErrorKinds.BAD_VALUE, "the value of " + key + " " + problem + ": " + reason);
  }

  private static Buffer jsonOf(KeyValue stored) {
    return stored == null ? null : stored.value();
  }

  private byte[] bytesOf(Buffer json) {
    return json == null ? defaults : json.getBytes();
  }

  T decode(KeyValue stored) {
    return new Edit(jsonOf(stored)).before;
  }

  /** Describes the parts of a good value that may be mistakes, if there are any. */
  Optional<String> warning(KeyValue stored) {
    return codec.warnings(bytesOf(jsonOf(stored)), type).stream().reduce((a, b) -> a + "; " + b);
  }

  /** One change of the value, which carries the unknown components over to the new value. */
  final class Edit {
    private final Codec.ValueConverter converter = codec.newValueConverter();
    private final T before;

    Edit(Buffer json) {
      try {
        before = converter.decode(key, bytesOf(json), type);
      } catch (IllegalArgumentException e) {
        throw badValue("cannot be read", e.getMessage());
      }
      if (before == null) {
        throw badValue("cannot be read", "JSON: found null, expected a value");
      }
    }

    T before() {
      return before;
    }

    Buffer encode(T after) {
      Objects.requireNonNull(after, "the function of an update must not return null");
      try {
        byte[] bytes = converter.encode(key, after);
        converter.finish();
        return Buffer.buffer(bytes);
      } catch (IllegalArgumentException e) {
        throw badValue("cannot be replaced by this result", e.getMessage());
      }
    }
  }
}
