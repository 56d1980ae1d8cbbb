package io.balsa.storage;

import io.balsa.storage.wal.WalOptions;

/**
 * Who may use the last free bytes of the disk. As free space shrinks, each of these stops in turn,
 * so that what frees space always finds some:
 *
 * <ol>
 *   <li>Commands that store more, at {@link #fullBytes}.
 *   <li>Those that a leader with more space sends, at {@link #exhaustedBytes}.
 *   <li>New segments of the log, at {@link #logFloorBytes}. The log waits until a snapshot has
 *       released old ones, so a flood of deletes cannot take that snapshot's room.
 *   <li>Snapshots and values, at {@link #floorBytes}.
 * </ol>
 *
 * @param log has the size of the reserve and of a segment
 * @param snapshotBytes what the next snapshot may take
 */
record DiskReserve(WalOptions log, long snapshotBytes) {
  long fullBytes() {
    return snapshotBytes + log.segmentBytes() + log.reserveBytes();
  }

  long exhaustedBytes() {
    return snapshotBytes + log.segmentBytes() + log.reserveBytes() / 2;
  }

  long logFloorBytes() {
    return snapshotBytes + log.reserveBytes() / 4;
  }

  /** Never used: several threads write, and a write that meets the end of the disk is final. */
  long floorBytes() {
    return log.reserveBytes() / 16;
  }

  /** What a full disk must gain to take writes again, so that it does not flap. */
  long hysteresisBytes() {
    return log.reserveBytes() / 4;
  }
}
