package io.balsa.storage;

/**
 * How near a member's disk is to its reserve.
 *
 * @param bytes that may be written before it is full
 * @param isFull whether commands that store more must be refused
 * @param isExhausted whether so much of the reserve is used that the rest must be left to what
 *     frees space
 */
public record DiskRoom(long bytes, boolean isFull, boolean isExhausted) {
  /** Before the disk was looked at. */
  public static final DiskRoom UNKNOWN = new DiskRoom(Long.MAX_VALUE, false, false);
}
