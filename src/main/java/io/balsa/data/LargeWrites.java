package io.balsa.data;

/**
 * Defines which writes are large. The release of a lock overtakes large writes in the client's
 * queue and in the member's, so both must use the same size.
 */
public final class LargeWrites {
  /** A write of this size or more is large. */
  public static final int BYTES_MIN = 16 << 10;

  private LargeWrites() {}
}
