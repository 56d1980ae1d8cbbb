package io.balsa.engine;

import io.balsa.data.Checks;

/**
 * The heap that one member may use, and the share of each user of it. The shares add up to less
 * than the whole: the rest is for the JVM, the libraries and garbage.
 *
 * @param bytes the whole budget
 * @param largestRequestBytes each share that a request passes through has room for this, at the
 *     index's expense
 */
public record MemoryBudget(long bytes, long largestRequestBytes) {
  /** A budget must be this many times the largest request. The index then has about a tenth. */
  public static final int REQUESTS_MIN = 16;

  private static final long MIB = 1 << 20;
  private static final int SHARED_PERCENT = 85;

  public MemoryBudget {
    Checks.argument(bytes > 0, "memory budget must be positive: %d", bytes);
    Checks.argument(
        largestRequestBytes <= bytes / REQUESTS_MIN,
        "memory budget must be at least %d times the largest request of %d bytes: %d",
        REQUESTS_MIN,
        largestRequestBytes,
        bytes);
  }

  /** A budget for requests that are small beside it. */
  public MemoryBudget(long bytes) {
    this(bytes, 0);
  }

  /** Keys, history, leases and sessions, with room to delete every key: all that is left. */
  public long indexBytes() {
    long others =
        cacheBytes() + transitBytes() + logBytes() + requestBytes() + answerBytes() + watchBytes();
    return percent(SHARED_PERCENT) - others;
  }

  /** The cache of values. */
  public long cacheBytes() {
    return Math.min(percent(8), 384 * MIB);
  }

  /** Values on their way from and to the disk. */
  public long transitBytes() {
    return Math.max(largestRequestBytes, Math.min(percent(6), 64 * MIB));
  }

  /** Log entries in memory, also those on their way to other members. */
  public long logBytes() {
    return Math.max(2 * largestRequestBytes, Math.min(percent(8), 128 * MIB));
  }

  /** Open calls with their bodies, and proposals that are not applied yet. */
  public long requestBytes() {
    return Math.max(4 * largestRequestBytes, Math.min(percent(12), 128 * MIB));
  }

  /** Answers, from their first item until the socket has taken them. */
  public long answerBytes() {
    return percent(8);
  }

  /**
   * Open watches and their undelivered events. A small budget favours the index; from 256 MiB on
   * this share grows quickly, until at 512 MiB it holds 100,000 watches on 10,000 streams.
   */
  public long watchBytes() {
    long smallBytes = Math.max(256 * MIB, REQUESTS_MIN * largestRequestBytes);
    long growing = percent(12) + Math.max(0, bytes - smallBytes) / 100 * 35;
    return Math.min(growing, Math.max(128 * MIB, percent(5)));
  }

  /**
   * Client connections, without their calls. It is no share: most members have few connections, and
   * the headroom holds those.
   */
  public long connectionBytes() {
    return percent(25);
  }

  private long percent(int percent) {
    return bytes / 100 * percent;
  }
}
