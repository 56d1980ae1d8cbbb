package io.balsa.storage.wal;

import io.balsa.storage.file.SpaceReserve;
import java.io.IOException;

/**
 * Decides whether the log may append to a file that grows, instead of one that was filled with
 * zeros. The zeros make small syncs faster, and they reserve disk space. Large entries gain nothing
 * from them, so the log skips them while entries are large and the disk has ample room.
 */
final class GrowthPolicy {
  private static final long LARGE_ENTRY_BYTES = 64 << 10;
  private static final int AMPLE_SEGMENTS = 16;

  private final long segmentBytes;
  // By how much the recent entries together exceed as many large entries; at most a segment.
  private long surplusBytes;
  private boolean allowsGrowth;

  GrowthPolicy(long segmentBytes) {
    this.segmentBytes = segmentBytes;
  }

  /** Decides anew before an append. It asks for the disk's free space only if entries are large. */
  void update(long entries, long bytes, SpaceReserve reserve) throws IOException {
    if (entries > 0) {
      long surplus = surplusBytes + bytes - entries * LARGE_ENTRY_BYTES;
      surplusBytes = Math.max(0, Math.min(surplus, segmentBytes));
    }
    allowsGrowth = surplusBytes > 0 && reserve.hasRoomFor(AMPLE_SEGMENTS * segmentBytes);
  }

  boolean allowsGrowth() {
    return allowsGrowth;
  }
}
