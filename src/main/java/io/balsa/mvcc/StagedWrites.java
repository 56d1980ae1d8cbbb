package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.MachineKeys;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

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

  /** All writes, in the order of their keys. An empty value is a deletion. */
  public SortedMap<Bytes, Optional<Bytes>> all() {
    return Collections.unmodifiableSortedMap(writes);
  }

  public boolean touches(Bytes key) {
    return writes.containsKey(key);
  }

  /** The value of a key that they {@linkplain #touches touch}; null if they delete it. */
  public Bytes value(Bytes key) {
    return writes.get(key).orElse(null);
  }

  /** The writes in a range that has an end, or to one key. An empty value is a deletion. */
  public SortedMap<Bytes, Optional<Bytes>> within(KeyRange keys) {
    return keys.isSingle()
        ? writes.subMap(keys.key(), true, keys.key(), true)
        : writes.subMap(keys.key(), keys.end());
  }

  /**
   * By how much they would enlarge a store.
   *
   * @param lengthBefore of a key's value there; negative if the key does not exist
   */
  public Footprint growth(ToIntFunction<Bytes> lengthBefore) {
    long keys = 0;
    long keyBytes = 0;
    long valueBytes = 0;
    for (Map.Entry<Bytes, Optional<Bytes>> write : writes.entrySet()) {
      int before = lengthBefore.applyAsInt(write.getKey());
      boolean existed = before >= 0;
      int added = (write.getValue().isPresent() ? 1 : 0) - (existed ? 1 : 0);
      keys += added;
      keyBytes += (long) added * write.getKey().length();
      valueBytes += write.getValue().orElse(Bytes.EMPTY).length() - (existed ? before : 0);
    }
    return Footprint.of(keys, keyBytes, valueBytes);
  }

  /** The size of their puts, as if every key were new. */
  public Footprint puts() {
    return growth(key -> -1);
  }

  /**
   * Applies them as one revision, in one step. The answer becomes part of the state hash.
   *
   * @param once under which the answer is remembered, or null; it must be new
   */
  public Result.Written commit(
      Store store, String machine, OpResult.Answered answer, Once once, Effort effort) {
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
    return store.commit(answer, once, new MachineKeys(machine).root());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof StagedWrites that && writes.equals(that.writes);
  }

  @Override
  public int hashCode() {
    return writes.hashCode();
  }
}
