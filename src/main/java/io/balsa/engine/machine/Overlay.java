package io.balsa.engine.machine;

import io.balsa.data.Bytes;
import io.balsa.mvcc.StagedWrites;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.command.KeyRange;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Holds the writes of state machine commands that the leader has proposed but not yet applied.
 * Later commands read these writes on top of the store, so they need not wait for a commit.
 *
 * <p>A running command reads the overlay without a lock, so the overlay may change only between
 * runs.
 */
public final class Overlay {
  /** The newest write of a key; a null value is a deletion. */
  private record Write(StagedWrites of, Bytes value) {}

  private final NavigableMap<Bytes, Write> writes = new TreeMap<>();

  public void add(StagedWrites proposed) {
    proposed
        .all()
        .forEach((key, value) -> writes.put(key, new Write(proposed, value.orElse(null))));
  }

  /** Removes writes that the store has applied. Keys that later outcomes have overwritten stay. */
  @SuppressWarnings("ReferenceEquality") // A later outcome may have equal writes.
  public void remove(StagedWrites applied) {
    for (Bytes key : applied.all().keySet()) {
      writes.computeIfPresent(key, (same, write) -> write.of() == applied ? null : write);
    }
  }

  /** Returns a copy for later runs, because an abandoned run may still be reading this overlay. */
  public Overlay copy() {
    Overlay copy = new Overlay();
    copy.writes.putAll(writes);
    return copy;
  }

  public boolean touches(Bytes key) {
    return writes.containsKey(key);
  }

  /**
   * Returns the value of a key that the overlay {@linkplain #touches touches}, or null if the key
   * is deleted.
   */
  Bytes value(Bytes key) {
    return writes.get(key).value();
  }

  /** Works like {@link Store#valueLength}, with this overlay's writes on top of the store. */
  public int valueLength(Bytes key, Store store) {
    Write write = writes.get(key);
    if (write == null) {
      return store.valueLength(key);
    }
    return write.value() == null ? -1 : write.value().length();
  }

  /**
   * Returns the first writes in a bounded key range, stopping after the given number of puts. An
   * empty optional is a deletion.
   */
  SortedMap<Bytes, Optional<Bytes>> first(KeyRange keys, int puts) {
    SortedMap<Bytes, Optional<Bytes>> found = new TreeMap<>();
    int left = puts;
    for (Map.Entry<Bytes, Write> write : writes.subMap(keys.key(), keys.end()).entrySet()) {
      Bytes value = write.getValue().value();
      found.put(write.getKey(), Optional.ofNullable(value));
      if (value != null && --left == 0) {
        break;
      }
    }
    return found;
  }
}
