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
 * The writes of outcomes that are proposed and not yet applied, which later commands read in place
 * of the store. A run reads it without a lock, so it may change only between runs.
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

  /** The store has these writes now. Keys that later outcomes have written again stay. */
  @SuppressWarnings("ReferenceEquality") // A later outcome may have equal writes.
  public void remove(StagedWrites applied) {
    for (Bytes key : applied.all().keySet()) {
      writes.computeIfPresent(key, (same, write) -> write.of() == applied ? null : write);
    }
  }

  /** For the next runs, while an abandoned one may still read this. */
  public Overlay copy() {
    Overlay copy = new Overlay();
    copy.writes.putAll(writes);
    return copy;
  }

  public boolean touches(Bytes key) {
    return writes.containsKey(key);
  }

  /** The value of a key that it {@linkplain #touches touches}; null if the key is deleted. */
  Bytes value(Bytes key) {
    return writes.get(key).value();
  }

  /** As {@link Store#valueLength}, of the store beneath this overlay. */
  public int valueLength(Bytes key, Store store) {
    Write write = writes.get(key);
    if (write == null) {
      return store.valueLength(key);
    }
    return write.value() == null ? -1 : write.value().length();
  }

  /** The writes in a range that has an end, up to so many puts. An empty value is a deletion. */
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
