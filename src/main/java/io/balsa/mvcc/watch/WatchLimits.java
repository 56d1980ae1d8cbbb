package io.balsa.mvcc.watch;

/**
 * How the memory of all watches is divided.
 *
 * @param bytes for open watches and for changes that their clients have not acknowledged
 */
public record WatchLimits(long bytes) {
  /** For a store whose watches need no bound. */
  public static final WatchLimits NONE = new WatchLimits(Long.MAX_VALUE);

  /** For open watches. */
  public long openBytesMax() {
    return bytes - bytes / 8;
  }

  /** For changes that clients have not acknowledged, while open watches take so much. */
  long poolBytes(long openBytes) {
    return Math.min(bytes / 2, bytes - openBytes);
  }

  /** Whether a revision comes in parts. At most what etcd sends without fragments comes whole. */
  boolean needsParts(int changes, long changeBytes) {
    return changes > 1 && changeBytes > Math.min(2 << 20, bytes / 8);
  }

  /** A part ends with the change that reaches this size. */
  long partBytes() {
    return Math.max(1, Math.min(128 << 10, bytes / 64));
  }
}
