package io.balsa.mvcc;

import io.balsa.data.Bytes;

/**
 * Searches sorted keys by the eight bytes behind their common prefix. These lie in one array, while
 * each look at a key would wait twice for memory.
 */
final class KeyHeads {
  private final Bytes[] keys;
  private final int from;
  private final int prefixLength;
  private final long[] heads;

  /** For the keys at {@code from} to below {@code to}, at least one, while they do not change. */
  KeyHeads(Bytes[] keys, int from, int to) {
    this.keys = keys;
    this.from = from;
    prefixLength = keys[from].commonLength(keys[to - 1]);
    heads = new long[to - from];
    for (int i = from; i < to; i++) {
      heads[i - from] = head(keys[i]);
    }
  }

  /** How many of the keys are {@code key} or below. */
  int countUpTo(Bytes key) {
    if (key.commonLength(keys[from]) < prefixLength) {
      return key.compareTo(keys[from]) < 0 ? 0 : heads.length;
    }
    long head = head(key);
    int low = 0;
    int high = heads.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      boolean isUpTo =
          heads[middle] == head ? keys[from + middle].compareTo(key) <= 0 : heads[middle] < head;
      if (isUpTo) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Filled up with zeros, and shifted so that its signed order is that of the bytes. */
  private long head(Bytes key) {
    long head = 0;
    for (int i = prefixLength; i < prefixLength + Long.BYTES; i++) {
      head = head << Byte.SIZE | (i < key.length() ? key.at(i) : 0);
    }
    return head + Long.MIN_VALUE;
  }
}
