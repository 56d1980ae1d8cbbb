package io.balsa.engine.replica.store;

import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.Store;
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

  /** What keys and leases take, with the room to delete every key. */
  public long keyBytes() {
    return store().indexBytes() - store().historyIndexBytes() + store().deletionBytes();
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
    long members = Math.max(1, state.membership().members().size());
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
                  + " --memory-budget-bytes of every member",
              keyBytes(), newBytes, keyBytesMax()));
    }
    long members = Math.max(1, state.membership().members().size());
    long free = historyBytesMax() - store().historyIndexBytes();
    boolean isOverwrite = newBytes == 0 && (pendingBytes + bytes) * members <= free;
    if (free > 0 && (pendingBytes == 0 || isOverwrite)) {
      return null;
    }
    return new Reply.Refused(
        Refusal.TOO_MANY_REQUESTS,
        "the index is nearly full: waiting for earlier writes and for a compaction");
  }

  /** The revision to which the history must be compacted for its memory; 0 for none. */
  public long compactTo() {
    long nearlyFull = keyBytesMax() - Math.min(keyBytesMax() / 4, NEARLY_FULL_BYTES_MAX);
    boolean hasDeleted = store().hasDeletionsToCompact() || store().lastDeletionsBytes() > 0;
    if (hasDeleted && keyBytes() > nearlyFull) {
      return store().revision(); // Deleted keys stay in the index until then.
    }
    long max = historyBytesMax();
    return store().historyIndexBytes() > max / 4 * 3 ? store().revisionKeeping(max / 2) : 0;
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
