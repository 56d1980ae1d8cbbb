package io.balsa.machine;

import java.util.List;
import java.util.Objects;

/** Converts commands, results and values to bytes. Called from several threads at once. */
public interface Codec {
  /**
   * Returns the JSON codec. It supports records, enums, sealed interfaces of these, arrays,
   * strings, characters, numbers, booleans, {@code UUID}, {@code URI}, {@code Currency}, {@code
   * Locale} and the value types of {@code java.time}. Components of a record may also be optionals,
   * generic records, and the usual lists, queues, sets and maps of {@code java.util}.
   *
   * <ul>
   *   <li>A record that implements a sealed interface is wrapped in an object with its simple name:
   *       <code>{"Reserve":{"item":"nails"}}</code>. So is a Kotlin {@code object}. {@link
   *       EncodedAs} keeps a name when the code is renamed.
   *   <li>A record's class reads both forms, so a record can be sealed or unsealed. A plain record
   *       unwraps only a sole field that has its encoded name, and is no component. If a record has
   *       a component with its own encoded name, the forms are ambiguous: do not seal or unseal it.
   *       A sealed interface reads only the wrapped form.
   *   <li>A missing component is null, zero or empty. An unknown one is ignored, but a command or
   *       query is refused unless that component is null, zero, false or empty. So is a timer's
   *       command if the timer was set after newer code than this was deployed.
   *   <li>When a command reads a stored value and writes it back, its records keep their unknown
   *       components, unless these are declared as {@link Removed}. An unchanged record keeps them
   *       wherever it is written. A new record takes them from the record of its class that it
   *       replaces under the same key, component or map key. In a list, it must have the same index
   *       and an equal first component. The command is refused if it drops a record whose unknown
   *       component is set, and writes one of the same class that replaces none.
   *   <li>Sets and maps are sorted, unless declared as {@code LinkedHashSet} or {@code
   *       LinkedHashMap}. A {@code Collection}, {@code List}, {@code Set} or {@code Map} is decoded
   *       as unmodifiable. A {@code byte[]} is Base64.
   *   <li>{@code Object} holds strings, booleans, numbers, lists, and maps with string keys. So
   *       does a type variable without an argument. Such a number is decoded as the first of {@code
   *       Integer}, {@code Long} and {@code BigInteger} that holds it, or with a fraction or
   *       exponent, of {@code Double} and {@code BigDecimal}.
   *   <li>A command or query may write a whole number as {@code 1500.0}, and a time as {@code
   *       2030-01-02 03:04:05 +0000}.
   *   <li>A Kotlin data class needs {@code @JvmRecord}. A missing component gets its default value,
   *       if it has one. Use {@code Void} in place of {@code Unit}.
   *   <li>The limits are 100 levels of nesting, 1,000 digits, a scale of 1,000 either way, 50,000
   *       characters in a map's key, and 20,000,000 in a string.
   * </ul>
   */
  static Codec json() {
    return JsonCodec.INSTANCE;
  }

  /**
   * Returns a JSON codec for a value that people edit, such as settings. It decodes like {@link
   * #json}, with these differences:
   *
   * <ul>
   *   <li>A missing component takes the value that it has in the defaults, at any depth. A record
   *       in a map takes them from the defaults' entry with the same key. The elements of lists and
   *       sets have no defaults, and an entry that a map lacks stays absent.
   *   <li>A null stays null, but a primitive component takes its default instead.
   *   <li>An unknown component whose name resembles that of a missing one is refused as misspelt,
   *       such as {@code pauseMilis} for {@code pauseMillis}, unless it is {@link Removed}.
   *   <li>A duration may also have units, as in {@code "5s"} or {@code "1m30s"}. It is always
   *       encoded in ISO 8601, as in {@code "PT5S"}.
   *   <li>Malformed UTF-8 or UTF-16 is refused.
   * </ul>
   */
  static Codec jsonWithDefaults(Object defaults) {
    return new JsonCodec(Objects.requireNonNull(defaults, "defaults"));
  }

  /**
   * Checks a machine's declared types when it is installed. The default accepts all.
   *
   * @throws IllegalArgumentException if some of its commands could not be decoded, or none of its
   *     results could be encoded; the message names the component
   */
  default void check(MachineType<?, ?> type) {}

  /**
   * Encodes a result, or a client's command or query.
   *
   * @param value null only for a result
   * @throws IllegalArgumentException if its class is not supported
   */
  byte[] encode(Object value);

  /**
   * Encodes what a machine stores: a key's value or a timer's command. The default calls {@link
   * #encode}.
   *
   * @throws IllegalArgumentException if {@link #decode} could not read it back as its class
   */
  default byte[] encodeValue(Object value) {
    return encode(value);
  }

  /**
   * Decodes a value, a timer's command or a result, which an older or newer version of the machine
   * may have encoded. The bytes must not determine which classes are loaded.
   *
   * @return the value; null for a null result
   * @throws IllegalArgumentException if the bytes are not a value of this class
   */
  <T> T decode(byte[] bytes, Class<T> type);

  /**
   * Decodes a command or query, which may come from any client. It should refuse an option that
   * this version of the machine does not know, not drop it. The default calls {@link #decode}.
   *
   * @throws IllegalArgumentException if the bytes are not a value of this class
   */
  default <T> T decodeCommand(byte[] bytes, Class<T> type) {
    return decode(bytes, type);
  }

  /**
   * Describes the parts of a value that {@link #decode} accepts, but that may be mistakes. The
   * default finds none. {@link #jsonWithDefaults} reports the first ten of these: an unknown
   * component, a null whose default is not null, and a missing component without a default.
   *
   * @throws IllegalArgumentException if the codec finds that the bytes are not a value of this
   *     class
   */
  default List<String> warnings(byte[] bytes, Class<?> type) {
    return List.of();
  }

  /**
   * Starts converting the values that one command reads and writes. A codec can override this to
   * carry data from a value that was read to the value that replaces it, such as fields that only
   * newer code knows. The default calls {@link #decode} and {@link #encodeValue}.
   */
  default ValueConverter newValueConverter() {
    return new ValueConverter() {
      @Override
      public <T> T decode(String key, byte[] bytes, Class<T> type) {
        return Codec.this.decode(bytes, type);
      }

      @Override
      public byte[] encode(String key, Object value) {
        return encodeValue(value);
      }
    };
  }

  /** Converts the stored values of one command, on a single thread. */
  interface ValueConverter {
    /** Decodes the value of a key, like {@link Codec#decode}. */
    <T> T decode(String key, byte[] bytes, Class<T> type);

    /** Encodes the new value of a key, like {@link Codec#encodeValue}. */
    byte[] encode(String key, Object value);

    /** Notes that the command has deleted a key. The default does nothing. */
    default void delete(String key) {}

    /**
     * Checks the command's writes after it has returned. The default accepts all.
     *
     * @throws IllegalArgumentException to refuse the command
     */
    default void finish() {}
  }
}
