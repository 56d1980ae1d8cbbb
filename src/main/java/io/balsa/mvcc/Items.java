package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.Change;
import io.balsa.mvcc.command.KeyValue;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Makes of versions what clients see, and keeps in mind whether a value was missing: then all that
 * was made since is worthless.
 */
final class Items {
  private static final int ITEM_BYTES = 200; // About what the objects take without their bytes.

  private final Values values;
  private final Map<Long, Bytes> held = new HashMap<>(); // By place.
  private boolean holding;
  private boolean missing;
  private long bytesLeft = Long.MAX_VALUE;

  Items(Values values) {
    this.values = values;
  }

  /** Whether a value was missing since this was asked last. */
  boolean wasMissing() {
    boolean was = missing;
    missing = false;
    return was;
  }

  /** What is read from now on may take so much memory. */
  void limit(long bytes) {
    bytesLeft = bytes;
  }

  /** Whether a version may be added to what is answered, with its value or without. */
  boolean hasRoomFor(Version version, boolean withValue) {
    bytesLeft -= ITEM_BYTES + version.key.length() + (withValue ? Math.max(0, version.length) : 0);
    return bytesLeft >= 0;
  }

  /** Whether there was always room since {@link #limit}. */
  boolean hadRoom() {
    return bytesLeft >= 0;
  }

  /** From now on, a value that was found once is found again. */
  void hold() {
    holding = true;
  }

  /** The work that was begun with {@link #hold} is done, or given up. */
  void release() {
    holding = false;
    if (!held.isEmpty()) {
      held.clear();
    }
  }

  Values values() {
    return values;
  }

  /** Keeps a value; where. */
  long add(Bytes value) {
    return value.isEmpty() ? Values.NOWHERE : values.add(value);
  }

  /** The value of a put; of no meaning if it is missing. */
  Bytes value(Version put) {
    if (put.length == 0) {
      return Bytes.EMPTY;
    }
    Bytes found = held.isEmpty() ? null : held.get(put.place);
    if (found == null) {
      found = values.find(put.place, put.length);
      if (found == null) {
        missing = true;
        return Bytes.EMPTY;
      }
      if (holding) {
        held.put(put.place, found);
      }
    }
    return found;
  }

  KeyValue item(Version put) {
    return item(put, value(put));
  }

  /** The item of a put; empty if its value is not in memory, which is then being fetched. */
  Optional<KeyValue> load(Version put) {
    Bytes value = put.length == 0 ? Bytes.EMPTY : values.find(put.place, put.length);
    return value == null ? Optional.empty() : Optional.of(item(put, value));
  }

  static KeyValue itemWithoutValue(Version put) {
    return item(put, Bytes.EMPTY);
  }

  private static KeyValue item(Version put, Bytes value) {
    return new KeyValue(
        put.key, value, put.createRevision, put.modRevision, put.version, put.lease);
  }

  /**
   * A write as watchers see it.
   *
   * @param before the item before, null for none
   */
  Change change(Version write, Version before) {
    KeyValue item =
        write.isDeletion()
            ? new KeyValue(write.key, Bytes.EMPTY, 0, write.modRevision, 0, 0)
            : item(write);
    return new Change(write.isDeletion(), item, before == null ? null : item(before));
  }
}
