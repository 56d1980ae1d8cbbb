package io.balsa.storage.wal;

import io.balsa.data.Checks;
import java.security.SecureRandom;
import java.util.function.LongSupplier;

/**
 * How a log uses the disk.
 *
 * @param segmentBytes the length of a segment, 4 KiB to 1 GiB, a multiple of 8
 * @param reserveBytes free space that the log leaves alone, 0 or more
 * @param sparesMax how many released segments are kept to be written over, 1 or more
 * @param tailBytes the heap for the newest entries when the log is opened
 * @param salts a random number for each new segment, which nobody who writes values can foresee:
 *     see {@link io.balsa.storage.wal}
 */
public record WalOptions(
    long segmentBytes, long reserveBytes, int sparesMax, long tailBytes, LongSupplier salts) {
  // Not from the generators that ids are drawn from: clients see those, and could compute the next.
  private static final LongSupplier SECURE = new SecureRandom()::nextLong;
  private static final long TAIL_BYTES = 4 << 20; // For members that lag a little.

  /**
   * Segments of 16 MiB, and 64 MiB in reserve. A new member fills one segment with zeros before it
   * serves, and each start reads the last one to its end. The spares hold the log between two
   * snapshots of a large store.
   */
  public static final WalOptions DEFAULT =
      new WalOptions(16L << 20, 64L << 20, 12, TAIL_BYTES, SECURE);

  // One is needed next; two more make up for releases that come late.
  private static final int FEW_SPARES = 3;

  private static final long SEGMENT_BYTES_MIN = 1 << 20;
  private static final long SEGMENTS_PER_STORE = 128;

  public WalOptions {
    Checks.argument(
        segmentBytes >= 4096 && segmentBytes <= 1L << 30 && segmentBytes % 8 == 0,
        "wal: segmentBytes must be a multiple of 8 from 4096 to 1073741824: %d",
        segmentBytes);
    Checks.argument(reserveBytes >= 0, "wal: reserveBytes must not be negative: %d", reserveBytes);
    Checks.argument(sparesMax >= 1, "wal: sparesMax must be 1 or more: %d", sparesMax);
  }

  /** With few spares. */
  public WalOptions(long segmentBytes, long reserveBytes, LongSupplier salts) {
    this(segmentBytes, reserveBytes, FEW_SPARES, TAIL_BYTES, salts);
  }

  /** With salts that are safe; a simulation, which has to repeat itself, hands in its own. */
  public WalOptions(long segmentBytes, long reserveBytes) {
    this(segmentBytes, reserveBytes, SECURE);
  }

  /** The same with another reserve. */
  public WalOptions withReserveBytes(long bytes) {
    return new WalOptions(segmentBytes, bytes, sparesMax, tailBytes, salts);
  }

  /**
   * The default for a store that may hold so much: shorter segments where that is less than 2 GiB.
   */
  public static WalOptions forStoreOf(long bytes) {
    long share = bytes / SEGMENTS_PER_STORE & -Frame.ALIGNMENT_BYTES;
    return new WalOptions(
        Math.max(SEGMENT_BYTES_MIN, Math.min(share, DEFAULT.segmentBytes())),
        DEFAULT.reserveBytes(),
        DEFAULT.sparesMax(),
        TAIL_BYTES,
        SECURE);
  }
}
