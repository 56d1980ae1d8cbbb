package io.balsa.storage;

/**
 * How near a member's disk is to its reserve.
 *
 * @param bytes that may be written before it is full
 * @param isFull whether commands that store more must be refused
 * @param reserveBytes that may be written before the rest must be left to what frees space;
 *     negative from then on
 */
public record DiskRoom(long bytes, boolean isFull, long reserveBytes) {
  /** Before the disk was looked at. */
  public static final DiskRoom UNKNOWN = new DiskRoom(Long.MAX_VALUE, false, Long.MAX_VALUE);
}
