package io.balsa.engine;

/**
 * How the log's share of the memory budget is divided, in bytes. Each limit may be exceeded by one
 * entry, so that no entry is too large to pass.
 *
 * <p>The limits overlap: uncommitted entries displace those that are kept for other members, and
 * entries on their way to a member or to the replica are mostly in the log too.
 *
 * @param catchUpBytes applied entries that every member keeps, because it may become the leader of
 *     a member that lags a little; also one read from the disk for a member that lags more
 * @param heldBytes all entries in memory, stored or not. A leader then drops those that a member
 *     lacks, and a follower accepts no more until its disk and its replica have caught up
 * @param uncommittedBytes a leader's entries that are not applied yet; more are refused
 * @param inflightBytes entries on their way to one member
 * @param applyingBytes entries that the replica gets at once
 */
public record LogMemory(
    long catchUpBytes,
    long heldBytes,
    long uncommittedBytes,
    long inflightBytes,
    long applyingBytes) {
  private static final long CATCH_UP_BYTES_MAX = 4 << 20; // Each young collection copies them.

  /** Three quarters for the log, and a quarter for what the queues of two peers hold beyond it. */
  public static LogMemory of(long shareBytes) {
    long quarter = shareBytes / 4;
    return new LogMemory(
        Math.min(quarter, CATCH_UP_BYTES_MAX), 3 * quarter, 3 * quarter, quarter / 2, quarter);
  }

  /**
   * The proposals that one member may have sent to the leader and not applied. Those of five
   * members then fit into {@link #uncommittedBytes}, so that writes wait their turn and are not
   * refused.
   */
  public long proposedBytes() {
    return uncommittedBytes / 6;
  }

  /** The same with other limits on what stays in memory. */
  public LogMemory keeping(long catchUp, long held) {
    return new LogMemory(catchUp, held, uncommittedBytes, inflightBytes, applyingBytes);
  }
}
