package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The puts and deletions of a machine's command, which reach the store all at once or never. */
public final class StagedWrites {
  private final NavigableMap<Bytes, Optional<Bytes>> writes = new TreeMap<>(); // Empty deletes.
  private long bytes;

  public void put(Bytes key, Bytes value) {
    stage(key, Optional.of(value));
  }

  public void delete(Bytes key) {
    stage(key, Optional.empty());
  }

  private void stage(Bytes key, Optional<Bytes> value) {
    Optional<Bytes> before = writes.put(key, value);
    bytes += value.orElse(Bytes.EMPTY).length();
    bytes += before == null ? key.length() : -before.orElse(Bytes.EMPTY).length();
  }

  public int keys() {
    return writes.size();
  }

  /** Of the keys and their last values. */
  public long bytes() {
    return bytes;
  }

  /** The writes in a range that has an end, or to one key. An empty value is a deletion. */
  public SortedMap<Bytes, Optional<Bytes>> within(KeyRange keys) {
    return keys.isSingle()
        ? writes.subMap(keys.key(), true, keys.key(), true)
        : writes.subMap(keys.key(), keys.end());
  }

  /** By how much they would enlarge the store. */
  public Footprint growth(Store store) {
    long keys = 0;
    long keyBytes = 0;
    long valueBytes = 0;
    for (Map.Entry<Bytes, Optional<Bytes>> write : writes.entrySet()) {
      Version before = store.tree().locate(write.getKey());
      boolean existed = before != null && !before.isDeletion();
      int added = (write.getValue().isPresent() ? 1 : 0) - (existed ? 1 : 0);
      keys += added;
      keyBytes += (long) added * write.getKey().length();
      valueBytes += write.getValue().orElse(Bytes.EMPTY).length() - (existed ? before.length : 0);
    }
    return Footprint.of(keys, keyBytes, valueBytes);
  }

  /**
   * Applies them as one revision, in one step. The answer becomes part of the state hash.
   *
   * @param once under which the answer is remembered, or null; it must be new
   */
  public Result.Written commit(Store store, OpResult.Answered answer, Once once, Effort effort) {
    writes.forEach(
        (key, value) -> {
          Version newest = store.tree().locate(key);
          effort.spend(key.length() + value.orElse(Bytes.EMPTY).length());
          if (value.isPresent()) {
            store.put(newest, key, value.get(), 0);
          } else if (newest != null && !newest.isDeletion()) {
            store.delete(newest);
          }
        });
    return store.commit(answer, once);
  }
}
