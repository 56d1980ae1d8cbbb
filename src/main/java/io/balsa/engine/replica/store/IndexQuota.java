package io.balsa.engine.replica.store;

import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.command.Once;
import java.util.Map;

/**
 * Keeps the index within its share of the memory budget. Every member holds every key, so the
 * smallest share among the members counts.
 *
 * <p>Keys, leases and the room to delete every key may take seven eighths of it. The history has
 * what they leave: the leader compacts it, and writes are held back while that lags.
 */
public final class IndexQuota {
  private static final long NEARLY_FULL_BYTES_MAX = 8 << 20;
  private static final long ANSWER_BYTES = 96 + Once.SHORT_ANSWER_BYTES_MAX; // In its session.
  private static final int AUTH_SHARE = 16; // Each snapshot and backup copies users and roles.

  private final ReplicaState state;
  private long refusedBytes; // Of the last write that this member refused.

  public IndexQuota(ReplicaState state) {
    this.state = state;
  }

  private Store store() {
    return state.store();
  }

  /** The smallest among the members. */
  public long shareBytes() {
    long least = state.options().budget.indexBytes();
    for (Map.Entry<Long, Long> share : state.cluster().indexBytesMax().entrySet()) {
      least = share.getKey() == state.self() ? least : Math.min(least, share.getValue());
    }
    return least;
  }

  /** What keys, leases, sessions and users take, with the room to delete every key. */
  public long keyBytes() {
    return store().indexBytes()
        - store().historyIndexBytes()
        + store().deletionBytes()
        + state.auth().heapBytes();
  }

  /** Writes are refused that would make {@link #keyBytes} more. */
  private long keyBytesMax() {
    return shareBytes() / 8 * 7;
  }

  /** By how much {@link #keyBytes} may grow; negative if it is over its limit. */
  long freeKeyBytes() {
    return keyBytesMax() - keyBytes();
  }

  /** Whether new keys are refused, or a write like the last refused one would be. */
  public boolean isFull() {
    return keyBytes() + Math.max(refusedBytes, keyBytesMax() / 200) > keyBytesMax();
  }

  private long historyBytesMax() {
    long share = shareBytes();
    return Math.max(share - keyBytes(), share / 8);
  }

  /**
   * Whether a write certainly has room. Each member may fill its part of what is free with writes
   * that the others do not know of yet.
   *
   * @param bytes by which it, and this member's other pending writes, can enlarge the index
   */
  boolean hasRoom(long bytes) {
    long members = Math.max(1, state.membership().presentCount());
    long share = shareBytes();
    long keys = keyBytes();
    return bytes * members
        <= Math.min(share / 8 * 7 - keys, share - keys - store().historyIndexBytes());
  }

  /**
   * Judges a write for which {@link #hasRoom} is false.
   *
   * @param newBytes by which it enlarges {@link #keyBytes}; 0 if it only overwrites
   * @param bytes by which it can enlarge the index with its history
   * @param pendingBytes the same of this member's pending writes
   * @return null if it is taken all the same
   */
  Reply.Refused check(long newBytes, long bytes, long pendingBytes) {
    // The deletions of the newest revision can be compacted only when there is another.
    boolean freesMore =
        store().compactRevision() == store().revision()
            && store().lastDeletionsBytes() >= bytes / 4;
    if (freesMore && pendingBytes == 0) {
      return null;
    }
    if (newBytes > 0 && keyBytes() + newBytes > keyBytesMax()) {
      refusedBytes = newBytes;
      return new Reply.Refused(
          Refusal.SPACE_EXCEEDED,
          Text.format(
              "keys and leases take %d bytes of memory, %d more would exceed the %d that the smallest"
                  + " member has for them: delete keys or revoke leases, or raise the heap or"
                  + " memory-budget-bytes of every member",
              keyBytes(), newBytes, keyBytesMax()));
    }
    long members = Math.max(1, state.membership().presentCount());
    long free = historyBytesMax() - store().historyIndexBytes();
    boolean isOverwrite = newBytes == 0 && (pendingBytes + bytes) * members <= free;
    if (free > 0 && (pendingBytes == 0 || isOverwrite)) {
      return null;
    }
    return nearlyFull();
  }

  /**
   * Judges a write for what its session will remember. Sessions may grow into half of the last
   * eighth, and have some room however full the index is: deletions use them too.
   *
   * @param pending the number of this member's pending writes
   * @return null if there is room
   */
  Reply.Refused checkSession(int pending) {
    long share = shareBytes();
    long free = Math.max(share / 16 * 15 - keyBytes(), share / 32 - store().sessionBytes());
    if (free <= 0) {
      return new Reply.Refused(
          Refusal.SPACE_EXCEEDED,
          Text.format(
              "the index is full, and sessions take %d bytes of its %d: end sessions, delete keys"
                  + " without one, or raise the heap or memory-budget-bytes of every member",
              store().sessionBytes(), share));
    }
    return pending * ANSWER_BYTES * state.membership().presentCount() <= free ? null : nearlyFull();
  }

  /**
   * Judges a change that adds to users or roles.
   *
   * @param bytes that it adds
   * @param pendingBytes by which this member's pending writes can enlarge the index
   * @return null if there is room
   */
  Reply.Refused checkAuth(long bytes, long pendingBytes) {
    long max = shareBytes() / AUTH_SHARE;
    long used = state.auth().heapBytes();
    if (used + bytes > max) {
      return new Reply.Refused(
          Refusal.SPACE_EXCEEDED,
          Text.format(
              "users and roles take %d bytes of memory, %d more would exceed their %d: delete"
                  + " some, or raise the heap or memory-budget-bytes of every member",
              used, bytes, max));
    }
    return used + bytes + pendingBytes <= 2 * max ? null : nearlyFull();
  }

  private static Reply.Refused nearlyFull() {
    return new Reply.Refused(
        Refusal.TOO_MANY_REQUESTS,
        "the index is nearly full: waiting for earlier writes and for a compaction");
  }

  /**
   * The revision to which the history must be compacted for its memory; 0 for none.
   *
   * @param recentRevision later ones are kept unless writes depend on their memory
   */
  public long compactTo(long recentRevision) {
    long max = historyBytesMax();
    long forHistory =
        store().historyIndexBytes() > max / 4 * 3 ? store().revisionKeeping(max / 2) : 0;
    return Math.max(forHistory, compactDeletionsTo(recentRevision));
  }

  /** Deleted keys stay in the index until they are compacted. */
  private long compactDeletionsTo(long recentRevision) {
    long deleted = store().deletedKeyBytes();
    long free = freeKeyBytes();
    if (deleted == 0 || free > Math.min(keyBytesMax() / 4, NEARLY_FULL_BYTES_MAX)) {
      return 0;
    }
    if (deleted >= Math.max(free, keyBytesMax() / 200)) {
      return store().revision();
    }
    return deleted >= free / 4 ? recentRevision : 0;
  }

  /** Whether readers must give up the compacted history that they keep. */
  public boolean isHistoryFull() {
    return store().historyIndexBytes() > historyBytesMax() / 8 * 7;
  }

  /** Whether a copy of all keys fits, beside those that there are. */
  boolean hasRoomForCopies(int copies) {
    return store().indexBytes() + copies * store().deletionBytes()
        <= state.options().budget.indexBytes();
  }
}
