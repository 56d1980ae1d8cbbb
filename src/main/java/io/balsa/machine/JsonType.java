package io.balsa.machine;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/**
 * Converts the values of one declared Java type to and from JSON. One object handles both
 * directions, so that the writer does not accept values that the reader would reject.
 *
 * <p>An instance is immutable once {@link JsonTypes} has returned it.
 */
abstract class JsonType {
  final Class<?> raw; // For a primitive type, this is its wrapper class.

  JsonType(Class<?> raw) {
    this.raw = raw;
  }

  /** Reads the value that begins with the current token, which is not null. */
  abstract Object read(JsonDecoder in) throws IOException;

  /** Writes an instance of {@link #raw}. */
  abstract void write(JsonEncoder out, Object value);

  Object readNull(JsonDecoder in) throws IOException {
    return null;
  }

  boolean isPrimitive() {
    return false;
  }

  /** Returns the default for a missing record component, so that later code can add components. */
  Object missing() {
    return null;
  }

  /**
   * Throws {@code IllegalArgumentException} if a part of this type cannot be read.
   *
   * @param seen the types already visited, so that the check of a recursive type ends
   */
  void check(String path, Set<JsonType> seen) {}

  /** Reads and writes an {@code Optional} as its content, or as null if it is empty. */
  static final class OptionalOf extends JsonType {
    private final JsonType content;

    OptionalOf(JsonType content) {
      super(Optional.class);
      this.content = content;
    }

    @Override
    Object read(JsonDecoder in) throws IOException {
      in.defaults = in.defaults instanceof Optional<?> optional ? optional.orElse(null) : null;
      return Optional.of(content.read(in));
    }

    @Override
    Object readNull(JsonDecoder in) throws IOException {
      return Optional.ofNullable(content.readNull(in));
    }

    @Override
    void write(JsonEncoder out, Object value) {
      out.value(content, ((Optional<?>) value).orElse(null));
    }

    @Override
    Object missing() {
      return Optional.empty();
    }

    @Override
    void check(String path, Set<JsonType> seen) {
      content.check(path, seen);
    }
  }

  /**
   * Represents a type that the codec cannot read. It fails only on use, because a component of such
   * a type may be null, or part of a result.
   */
  static final class Unsupported extends JsonType {
    final String reason;

    Unsupported(Class<?> raw) {
      this(
          raw,
          raw.getName()
              + " is not supported: "
              + KotlinTypes.advice(raw)
                  .orElse("use a record, or for a state machine a Codec of your own"));
    }

    Unsupported(Class<?> raw, String reason) {
      super(raw);
      this.reason = reason;
    }

    @Override
    Object read(JsonDecoder in) {
      throw in.refusal(reason);
    }

    @Override
    void write(JsonEncoder out, Object value) {
      out.unreadable(value, reason);
    }

    @Override
    void check(String path, Set<JsonType> seen) {
      throw new IllegalArgumentException("JSON at " + path + ": " + reason);
    }
  }
}
