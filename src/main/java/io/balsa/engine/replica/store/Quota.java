package io.balsa.engine.replica.store;

import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.request.Reply;

/**
 * Whether there is room for more live data.
 *
 * <p>A write that finds no room never reaches the other members. All of them should warn of it, so
 * each warns when there is no room for a write like the largest that it has seen.
 */
public final class Quota {
  private final ReplicaState state;
  private long largestBytes; // Of a write that was applied, or refused by this member, since start.

  public Quota(ReplicaState state) {
    this.state = state;
  }

  /**
   * Whether the store has room.
   *
   * @param bytes by which a write can enlarge it
   * @param pendingBytes of this member's writes that are not applied yet
   */
  boolean hasRoom(long bytes, long pendingBytes) {
    return state.store().liveBytes() + pendingBytes + bytes <= state.options().quotaBytes;
  }

  /** The refusal of a write that finds no room. */
  Reply.Refused refuse(long bytes) {
    seen(bytes);
    return new Reply.Refused(
        Refusal.SPACE_EXCEEDED,
        Text.format(
            "the store holds %d bytes, %d more would exceed its quota of %d: "
                + "delete keys or revoke leases first",
            state.store().liveBytes(), bytes, state.options().quotaBytes));
  }

  /** A write has this length. */
  public void seen(long bytes) {
    largestBytes = Math.max(largestBytes, bytes);
  }

  public long largestBytes() {
    return largestBytes;
  }
}
