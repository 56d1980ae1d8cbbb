package io.balsa.raft.tracker;

import java.util.Arrays;

/**
 * The unacknowledged appends to one member, for flow control. The byte limit is soft: the append
 * that reaches it is still sent, so that one large entry cannot stop replication.
 *
 * <p>Applications read it, from {@link Progress#inflights()}. The methods that change it are for
 * the core. Not thread-safe.
 */
public final class Inflights {
  private static final int CAPACITY_MIN = 4;

  private final int countMax;
  private final long bytesMax;
  private long[] lastIndexes = {};
  private long[] sizes = {};
  private int start;
  private int count;
  private long bytes;

  /** Creates an empty window that is full at {@code countMax} appends or {@code bytesMax} bytes. */
  public Inflights(int countMax, long bytesMax) {
    this.countMax = countMax;
    this.bytesMax = bytesMax;
  }

  /**
   * Records an append of {@code appendBytes} bytes whose last entry is {@code lastIndex}.
   *
   * @throws IllegalStateException if this {@linkplain #isFull is full}
   */
  public void add(long lastIndex, long appendBytes) {
    if (isFull()) {
      throw new IllegalStateException("inflights: full with " + count + " appends");
    }
    if (count == lastIndexes.length) {
      grow();
    }
    int slot = slot(count);
    lastIndexes[slot] = lastIndex;
    sizes[slot] = appendBytes;
    count++;
    bytes += appendBytes;
  }

  /** Frees the appends whose last index is at most {@code index}. */
  public void freeTo(long index) {
    while (count > 0 && lastIndexes[start] <= index) {
      bytes -= sizes[start];
      start = slot(1);
      count--;
    }
  }

  /** Clears all appends. */
  public void reset() {
    start = 0;
    count = 0;
    bytes = 0;
  }

  /** Returns whether either limit is reached, so that no more entries may be sent. */
  public boolean isFull() {
    return count >= countMax || bytes >= bytesMax;
  }

  /** Returns the number of appends in flight. */
  public int count() {
    return count;
  }

  /** Returns the total size of the entries in flight, in bytes. */
  public long bytes() {
    return bytes;
  }

  /** Returns an independent copy. */
  public Inflights copy() {
    Inflights copy = new Inflights(countMax, bytesMax);
    copy.lastIndexes = lastIndexes.clone();
    copy.sizes = sizes.clone();
    copy.start = start;
    copy.count = count;
    copy.bytes = bytes;
    return copy;
  }

  @Override
  public String toString() {
    return count + " appends of " + bytes + " bytes" + (isFull() ? ", full" : "");
  }

  private int slot(int offset) {
    int slot = start + offset;
    return slot < lastIndexes.length ? slot : slot - lastIndexes.length;
  }

  private void grow() {
    int length = lastIndexes.length;
    int capacity = (int) Math.min(countMax, Math.max(CAPACITY_MIN, 2L * length));
    lastIndexes = straightened(lastIndexes, capacity);
    sizes = straightened(sizes, capacity);
    start = 0;
  }

  private long[] straightened(long[] ring, int capacity) {
    long[] result = Arrays.copyOf(Arrays.copyOfRange(ring, start, ring.length), capacity);
    System.arraycopy(ring, 0, result, ring.length - start, start);
    return result;
  }
}
