package io.balsa.engine.disk;

import io.balsa.data.Checks;
import io.balsa.engine.MemoryBudget;

/**
 * How a member keeps the values of its store.
 *
 * @param recentBytesMax of the cache of small values: at least 1 MiB, or 0 for none. The cache of
 *     large values takes half as much again
 * @param transitBytes for the write buffer, and in equal parts for fetched and unwritten values
 * @param segmentBytes after which a segment is complete
 * @param bufferBytes of values that wait to be written together
 * @param deadBytesMin of values that nobody can reach, before any space is given back
 */
public record ValueOptions(
    long recentBytesMax, long transitBytes, int segmentBytes, int bufferBytes, long deadBytesMin) {

  private static final long TRANSIT_BYTES = (64 << 20) + (256 << 10);
  static final int SEGMENT_BYTES = 32 << 20;
  private static final int BUFFER_BYTES = 256 << 10;
  private static final long DEAD_BYTES_MIN = 64 << 20;

  public ValueOptions {
    Checks.argument(segmentBytes > 0, "segmentBytes must be positive: %d", segmentBytes);
    Checks.argument(deadBytesMin > 0, "deadBytesMin must be positive: %d", deadBytesMin);
  }

  /** Defaults for a member with this budget. A share that is too small for a cache gives none. */
  public static ValueOptions ofBudget(MemoryBudget budget) {
    long recent = budget.cacheBytes() / 3 * 2;
    return new ValueOptions(
        recent < RecentValues.BYTES_MIN ? 0 : recent,
        budget.transitBytes(),
        SEGMENT_BYTES,
        (int) Math.min(BUFFER_BYTES, budget.transitBytes() / 8),
        DEAD_BYTES_MIN);
  }

  /** Defaults with this cache. */
  public static ValueOptions of(long recentBytesMax) {
    return new ValueOptions(
        recentBytesMax, TRANSIT_BYTES, SEGMENT_BYTES, BUFFER_BYTES, DEAD_BYTES_MIN);
  }

  /** Of values that were read from the disk for work under way, or are about to be. */
  public long fetchedBytesMax() {
    return Math.max(0, transitBytes - bufferBytes) / 2;
  }

  /**
   * Of values that one member's proposals under way will write again, by {@code ignore_value}. Far
   * less than a full disk's reserve.
   */
  public long keptBytesMax() {
    return Math.max(1, segmentBytes / 16);
  }

  /** Of values that were handed to the keeper and are not written yet. */
  public long unwrittenBytesMax() {
    return fetchedBytesMax();
  }
}
