package io.balsa.client.link;

import java.util.concurrent.TimeUnit;

/**
 * Chooses how many bytes of keys and values a client requests in one page of a range, so that a
 * page arrives within about a second. A page that takes longer risks its deadline, and delays the
 * lease renewals and pings behind it.
 *
 * <p>Only the time from a page's first bytes to its last counts. A long round trip or a busy member
 * is no reason for smaller pages, which would only take more round trips. For example, if 1 MiB
 * takes 4 s to arrive, the next page has 256 KiB. If it takes 10 ms, the next page may have 4 MiB,
 * provided that {@link LargePages} allows that. This class is thread-safe.
 */
public final class PageSize {
  /** The largest size for any number of concurrent readers, and for any kind of link. */
  public static final long BYTES_MAX = 1 << 20;

  // The size before anything is known about the network. It takes 1 s at 1 Mbit/s.
  private static final long FIRST_BYTES = 128 << 10;
  private static final long BYTES_MIN = 16 << 10;
  private static final long LARGE_BYTES_MAX = 16 << 20;
  // A large page is in memory twice while it is decoded.
  private static final int HEAP_PER_LARGE_PAGE = 32;
  private static final long TARGET_MILLIS_MAX = 1_000;
  private static final int TARGETS_PER_TIMEOUT = 3;
  // A small page arrives in one burst, and so overstates the network's rate.
  private static final int GROWTH_MAX = 4;

  private final long targetNanos;
  private final long largeBytesMax;
  private long bytes = FIRST_BYTES;

  PageSize(long requestTimeoutMillis, long heapBytes) {
    long millis = Math.min(requestTimeoutMillis / TARGETS_PER_TIMEOUT, TARGET_MILLIS_MAX);
    targetNanos = TimeUnit.MILLISECONDS.toNanos(Math.max(1, millis));
    largeBytesMax = Math.max(BYTES_MAX, Math.min(LARGE_BYTES_MAX, heapBytes / HEAP_PER_LARGE_PAGE));
  }

  /** Returns the size that suits the network. It may exceed {@link #BYTES_MAX}. */
  synchronized long bytes() {
    return bytes;
  }

  /** Returns the time within which a page should arrive. */
  long targetNanos() {
    return targetNanos;
  }

  /**
   * Adjusts the size after an attempt to read a page has ended, even if the page is incomplete.
   *
   * @param requestedBytes the size when the page was requested
   */
  synchronized void measured(long requestedBytes, Transfer page) {
    // The response can be several times larger than requested, because JSON encodes the values.
    long pageBytes = Math.min(requestedBytes, page.receivedBytes());
    long burstNanos = targetNanos / GROWTH_MAX;
    long nanos = page.receivingNanos();
    long fitting = pageBytes * targetNanos / Math.max(page.nanosForAllBytes(), burstNanos);
    if (nanos > targetNanos) {
      bytes = Math.max(BYTES_MIN, fitting);
    } else {
      // A page that was in time, but took longer than a burst, is evidence against large pages.
      long kept = nanos > burstNanos ? Math.min(bytes, BYTES_MAX) : bytes;
      bytes = Math.min(largeBytesMax, Math.max(kept, fitting));
    }
  }
}
