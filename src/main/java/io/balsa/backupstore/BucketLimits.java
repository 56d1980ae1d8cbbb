package io.balsa.backupstore;

import java.time.Duration;

/**
 * Holds the times and sizes that shape the requests to a bucket. Members use {@link #DEFAULT}.
 *
 * @param patience how long a request may stay unanswered, while no data moves, until it is sent
 *     again
 * @param partBytesMin the smallest part of an upload, apart from the last part
 * @param copyBytes the most that one request copies, unless the object needs larger parts
 * @param blockBytes how much one request reads
 * @param bufferBytes the heap for the parts or blocks that one file has in flight. One part or
 *     block is always allowed
 */
public record BucketLimits(
    Duration patience, int partBytesMin, long copyBytes, int blockBytes, long bufferBytes) {
  /**
   * Uploads the smallest parts that S3 accepts. One request could copy up to 5 GB, but would show
   * no progress meanwhile.
   */
  public static final BucketLimits DEFAULT =
      new BucketLimits(
          Duration.ofSeconds(2),
          5 << 20,
          128 << 20,
          2 << 20,
          Math.min(20 << 20, Runtime.getRuntime().maxMemory() / 16));
}
