package io.balsa.mvcc;

import io.balsa.data.Bytes;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Versions whose values are read in order, each once. Where the first is not in memory, those
 * behind it are fetched with it. No value is held here, so a waiting reader costs only its keys.
 */
final class ValueQueue {
  /** About what the objects of an item take in the heap, without its key and value. */
  static final int ITEM_BYTES = 200;

  private static final int AHEAD_VERSIONS = 2048;
  private static final long AHEAD_BYTES = 512 << 10;

  private final Items items;
  private final ArrayDeque<Version> versions = new ArrayDeque<>(2);
  private long heapBytes;
  private long valueBytes;
  private boolean waiting;

  ValueQueue(Items items) {
    this.items = items;
  }

  /** Adds one at the end; returns whether more should be added before values are read. */
  boolean add(Version version) {
    versions.addLast(version);
    heapBytes += heapBytes(version);
    valueBytes += version.length;
    return versions.size() < AHEAD_VERSIONS && heapBytes + valueBytes < AHEAD_BYTES;
  }

  void addFirst(Version version) {
    versions.addFirst(version);
    heapBytes += heapBytes(version);
    valueBytes += version.length;
  }

  boolean isEmpty() {
    return versions.isEmpty();
  }

  Version first() {
    return versions.getFirst();
  }

  void removeFirst() {
    Version removed = versions.removeFirst();
    heapBytes -= heapBytes(removed);
    valueBytes -= removed.length;
  }

  /**
   * The value of the first; empty while it is being fetched.
   *
   * @param isRead whether the value of a later one will be asked for
   */
  Optional<Bytes> firstValue(Predicate<Version> isRead) {
    Optional<Bytes> value = items.value(first());
    waiting = value.isEmpty();
    if (waiting) {
      fetchAhead(isRead);
    }
    return value;
  }

  private void fetchAhead(Predicate<Version> isRead) {
    long bytes = 0;
    int count = 0;
    for (Version version : versions) {
      if (isRead.test(version)) {
        bytes += version.length;
        if (bytes > AHEAD_BYTES) {
          return;
        }
        items.fetch(version);
      }
      if (++count == AHEAD_VERSIONS) {
        return;
      }
    }
  }

  /** Whether the value that was asked for last was not in memory. */
  boolean isWaiting() {
    return waiting;
  }

  long heapBytes() {
    return heapBytes;
  }

  static long heapBytes(Version version) {
    return ITEM_BYTES + version.key.length();
  }
}
