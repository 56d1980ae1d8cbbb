package io.balsa.engine.consensus;

import io.balsa.engine.DiskInput;
import io.balsa.engine.Outbox;
import io.balsa.raft.tracker.Progress;
import io.balsa.storage.DiskUse;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/**
 * Loads entries that are no longer in memory from the leader's disk, for the core to send to
 * lagging members, and knows how much log the disk must keep for them. It keeps the log behind a
 * snapshot that is being sent too: while clients write, a second snapshot would be too old in the
 * same way, and so would each one after it.
 */
final class CatchUp {
  private static final long LOG_BYTES_MAX = 4L << 30; // Each start reads the whole log.

  // The disk reads only what its own commit index covers, and is told that up to two ticks late.
  private static final int COMMIT_TICKS = 2;
  private static final int EMPTY_READS_MAX = 3;

  /** A member that was sent a snapshot or entries from the disk, and has been active since. */
  private static final class Receiver {
    private long keptIndex; // The disk keeps the log from here on.
    private int emptyReads; // In a row.
    private int waitTicks; // Until the disk is asked again.

    Receiver(long keptIndex) {
      this.keptIndex = keptIndex;
    }
  }

  private final long readBytes;
  private final Outbox out;
  private final Map<Long, Receiver> receivers = new TreeMap<>();
  private final Set<Long> reading = new TreeSet<>(); // One read at a time for each member.
  private boolean hasRoom = true; // For more log than the disk keeps anyway.

  CatchUp(long readBytes, Outbox out) {
    this.readBytes = readBytes;
    this.out = out;
  }

  /**
   * As {@link io.balsa.raft.log.LogStorage#load}.
   *
   * @param isOnDisk whether the disk has that entry even if it keeps no log for this member
   */
  boolean load(long member, long index, boolean isOnDisk) {
    if (isOnDisk) {
      Receiver receiver = receivers.computeIfAbsent(member, id -> new Receiver(index));
      receiver.keptIndex = Math.min(receiver.keptIndex, index);
    } else if (!hasRoom) {
      return false;
    }
    Receiver receiver = receivers.get(member);
    if (receiver == null || index < receiver.keptIndex || receiver.emptyReads >= EMPTY_READS_MAX) {
      return false;
    }
    if (receiver.waitTicks == 0 && reading.add(member)) {
      out.toDisk(new DiskInput.ReadLog(member, index, readBytes));
    }
    return true;
  }

  /** The disk has answered a read for this member. */
  void readEnded(long member, boolean isEmpty) {
    reading.remove(member);
    Receiver receiver = receivers.get(member);
    if (receiver != null) {
      receiver.emptyReads = isEmpty ? receiver.emptyReads + 1 : 0;
      receiver.waitTicks = isEmpty ? COMMIT_TICKS : 0;
    }
  }

  /** The member is being sent the snapshot at this index. */
  void sendingSnapshot(long member, long index) {
    receivers.put(member, new Receiver(index));
  }

  /** Whether the member has needed the disk, and has been active since. */
  boolean serves(long member) {
    return receivers.containsKey(member);
  }

  /** Keeps no log for members that are not active followers, and for none if it is too long. */
  void tick(LongPredicate isActiveFollower, DiskUse disk) {
    receivers.keySet().removeIf(member -> !isActiveFollower.test(member));
    hasRoom = disk.logBytes() <= Math.min(LOG_BYTES_MAX, disk.freeBytes());
    for (Receiver receiver : receivers.values()) {
      receiver.waitTicks = Math.max(0, receiver.waitTicks - 1);
    }
  }

  /** The first entry that the disk must keep for these followers. */
  long firstIndexNeeded(Map<Long, Progress> followers) {
    long first = Long.MAX_VALUE;
    for (Map.Entry<Long, Receiver> each : receivers.entrySet()) {
      Progress progress = followers.get(each.getKey());
      if (hasRoom && progress != null) {
        first = Math.min(first, Math.max(progress.match(), each.getValue().keptIndex));
      }
    }
    return first;
  }
}
