package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.KeyValue;
import java.util.Optional;

/** Makes of versions what clients see. A value that is not in memory is empty, never wrong. */
final class Items {
  private final Values values;

  Items(Values values) {
    this.values = values;
  }

  Values values() {
    return values;
  }

  /** Keeps a value; where. */
  long add(Bytes value) {
    return value.isEmpty() ? Values.NOWHERE : values.add(value);
  }

  /**
   * The value of a put; empty if it is not in memory, and is then being fetched.
   *
   * @throws CorruptValueException if it cannot be had
   */
  Optional<Bytes> value(Version put) {
    return Optional.ofNullable(put.length == 0 ? Bytes.EMPTY : values.find(put.place, put.length));
  }

  /** The item of a put, as {@link #value}. */
  Optional<KeyValue> load(Version put) {
    return value(put).map(value -> item(put, value));
  }

  /** Has the value of a put fetched that will probably be needed. */
  void fetch(Version put) {
    try {
      value(put);
    } catch (CorruptValueException e) {
      // Fails the work only if the value is needed after all.
    }
  }

  static KeyValue itemWithoutValue(Version put) {
    return item(put, Bytes.EMPTY);
  }

  static KeyValue item(Version put, Bytes value) {
    return new KeyValue(
        put.key, value, put.createRevision, put.modRevision, put.version, put.lease);
  }
}
