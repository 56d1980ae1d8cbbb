package io.balsa.mvcc.watch;

/**
 * How the memory of all watches is divided.
 *
 * @param bytes for open watches and for changes that their clients have not acknowledged
 */
public record WatchLimits(long bytes) {
  /** For a store whose watches need no bound. */
  public static final WatchLimits NONE = new WatchLimits(Long.MAX_VALUE);

  private static final long WHOLE_BYTES_MIN = 4 << 20; // The default request with previous values.

  /** For open watches. */
  public long openBytesMax() {
    return bytes - bytes / 8;
  }

  /** For changes that clients have not acknowledged, while open watches take so much. */
  long poolBytes(long openBytes) {
    return Math.min(bytes / 2, bytes - openBytes);
  }

  /** The largest revision for a watch that takes no parts. Its caller makes copies of it. */
  public long wholeBytesMax() {
    return Math.max(WHOLE_BYTES_MIN, bytes / 4);
  }

  /** A larger revision comes in parts. At most what etcd sends without fragments. */
  long atOnceBytesMax() {
    return Math.min(2 << 20, bytes / 8);
  }

  /** A part ends with the change that reaches this size. */
  long partBytes() {
    return Math.max(1, Math.min(128 << 10, bytes / 64));
  }
}
