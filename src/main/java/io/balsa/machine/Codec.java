package io.balsa.machine;

/**
 * Converts commands, results and values to bytes. Equal values must have equal bytes on every
 * member, whatever its JDK. Called from several threads at once.
 */
public interface Codec {
  /**
   * JSON for records, sealed interfaces of records, enums, strings, numbers, booleans, {@code
   * byte[]}, {@code UUID}, {@code Instant}, {@code Duration} and {@code LocalDate}. Components of a
   * record may also be lists, sets, maps and optionals of these.
   *
   * <p>A record that implements a sealed interface is wrapped in an object with its simple name:
   * <code>{"Reserve":{"item":"nails"}}</code>. Sets and maps are sorted. A missing component is
   * null, zero or empty; an unknown one is refused.
   */
  static Codec json() {
    return JsonCodec.INSTANCE;
  }

  /**
   * Encodes a value.
   *
   * @param value null only for a result
   * @throws IllegalArgumentException if its class is not supported
   */
  byte[] encode(Object value);

  /**
   * Decodes a value. The bytes may come from any client, so they must not choose the classes that
   * are loaded.
   *
   * @throws IllegalArgumentException if the bytes are not a value of this class
   */
  <T> T decode(byte[] bytes, Class<T> type);

  default void check(MachineType<?, ?> type) {}

  default byte[] encodeValue(Object value) {
    return encode(value);
  }

  default <T> T decodeCommand(byte[] bytes, Class<T> type) {
    return decode(bytes, type);
  }
}
