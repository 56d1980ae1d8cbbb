package io.balsa.engine.consensus;

import io.balsa.engine.Replayed;
import io.balsa.raft.RawNode;
import io.balsa.raft.log.MemoryStorage;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.Message.StorageAppend;
import io.balsa.raft.message.Snapshot;
import io.balsa.raft.tracker.Progress;
import io.balsa.raft.tracker.ProgressState;
import io.balsa.storage.Recovered;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The durable log of this member, as the core reads it: the newest entries in memory, older ones
 * from the disk through {@link CatchUp}, and a snapshot.
 */
final class MemberLog extends MemoryStorage {
  private static final long ENTRY_OBJECTS_BYTES = 64; // Of heap, beside the encoded size.

  private final CatchUp catchUp;
  private final long keepEntries;
  private final long keepBytes;
  private final long heldBytesMax;
  private Snapshot snapshot;
  private long fallbackIndex; // Of the snapshot before: the disk keeps all entries behind it.
  private ConfState configuration;
  private boolean snapshotNeeded;
  private boolean snapshotAwaited; // It was taken for a member, and not given out yet.
  private boolean snapshotDamaged;
  private long bytesSinceSnapshot;
  private long heldBytes; // The heap of all stored entries in memory.

  /** Continues what the disk holds. */
  MemberLog(Recovered recovered, Replayed replayed, RaftLoopOptions options, CatchUp catchUp) {
    this.catchUp = catchUp;
    keepEntries = options.catchUpEntries();
    keepBytes = options.memory().catchUpBytes();
    heldBytesMax = options.memory().heldBytes();
    snapshot = recovered.snapshot();
    fallbackIndex = replayed.fallbackIndex();
    configuration = replayed.state().confState();
    bytesSinceSnapshot = replayed.logBytes();
    if (!replayed.state().isEmpty()) {
      applySnapshot(replayed.state());
    }
    setHardState(recovered.hardState());
    append(recovered.entries());
  }

  void configuration(ConfState inForce) {
    configuration = inForce;
  }

  ConfState configuration() {
    return configuration;
  }

  void stored(StorageAppend batch) {
    if (!batch.hardState().isEmpty()) {
      setHardState(batch.hardState());
    }
    if (!batch.snapshot().isEmpty()) {
      applySnapshot(batch.snapshot());
      heldBytes = 0;
      tookSnapshot(batch.snapshot());
      fallbackIndex = snapshot.last().index();
    }
    append(batch.entries());
  }

  @Override
  public void append(List<Entry> added) {
    if (!added.isEmpty() && added.get(0).index() <= lastIndex()) {
      long from = Math.max(firstIndex(), added.get(0).index());
      heldBytes -= heapBytes(entries(from, lastIndex() + 1, Long.MAX_VALUE));
    }
    super.append(added);
    for (Entry entry : added) {
      if (entry.index() >= firstIndex()) {
        bytesSinceSnapshot += entry.encodedBytes();
        heldBytes += ENTRY_OBJECTS_BYTES + entry.encodedBytes();
      }
    }
  }

  /** The heap that these entries take. */
  static long heapBytes(List<Entry> entries) {
    long bytes = 0;
    for (Entry entry : entries) {
      bytes += ENTRY_OBJECTS_BYTES + entry.encodedBytes();
    }
    return bytes;
  }

  /**
   * A snapshot of this member's own state is durable.
   *
   * @return false if a newer one was there already
   */
  boolean snapshotTaken(Snapshot taken) {
    if (snapshotDamaged && taken.last().equals(snapshot.last())) {
      tookSnapshot(taken); // Its file took the place of the damaged one.
      return false;
    }
    if (taken.last().index() <= snapshot.last().index()) {
      return false;
    }
    fallbackIndex = snapshot.last().index();
    tookSnapshot(taken);
    return true;
  }

  /**
   * Gives back the memory of the oldest entries once a quarter more than the limits is in memory. A
   * member that needs one of them later gets it from the disk, or gets a snapshot.
   *
   * @param unstoredBytes of entries that are on their way to the disk
   */
  void trim(RawNode node, long unstoredBytes) {
    long last = firstIndex() - 1;
    boolean isLong =
        lastIndex() - firstIndex() > keepEntries + keepEntries / 4
            || heldBytes > keepBytes + keepBytes / 4
            || isFull(unstoredBytes);
    long end = Math.min(node.applied(), lastIndex() - 1); // The disk does not read the last entry.
    if (!isLong || end <= last) {
      return;
    }
    long lacking = firstLacking(node.isLeader() ? node.status().progress() : Map.of());
    while (last < end) { // One at a time: for a member that lags, nearly all stay.
      boolean isWanted = lastIndex() - last <= keepEntries && heldBytes <= keepBytes;
      if ((isWanted || last + 1 >= lacking) && !isFull(unstoredBytes)) {
        break;
      }
      last++;
      heldBytes -= heapBytes(entries(last, last + 1, Long.MAX_VALUE));
    }
    compact(last);
  }

  /** The first entry in memory that another member has yet to get. */
  private long firstLacking(Map<Long, Progress> peers) {
    if (snapshotNeeded) {
      return firstIndex(); // The lagging member continues behind the snapshot, which is taken soon.
    }
    // The core asks again with its next message to the member, which continues with these entries.
    long behindSnapshot = snapshot.last().index() + 1;
    long first =
        snapshotAwaited && behindSnapshot >= firstIndex() ? behindSnapshot : Long.MAX_VALUE;
    for (Map.Entry<Long, Progress> each : peers.entrySet()) {
      Progress peer = each.getValue();
      long next = peer.state() == ProgressState.REPLICATE ? peer.match() + 1 : peer.next();
      // The more is in memory, the sooner a member that is served from the disk needs it no more.
      if (next >= firstIndex() || catchUp.serves(each.getKey())) {
        first = Math.min(first, next);
      }
    }
    return first;
  }

  private void tookSnapshot(Snapshot newest) {
    snapshot = newest;
    snapshotAwaited = snapshotNeeded;
    snapshotNeeded = false;
    snapshotDamaged = false;
    bytesSinceSnapshot = 0;
  }

  /**
   * The file of this snapshot is damaged.
   *
   * @return whether it is the newest one; it is not given out any more
   */
  boolean damaged(EntryId last) {
    if (!last.equals(snapshot.last()) || snapshotDamaged) {
      return false;
    }
    snapshotDamaged = true;
    return true;
  }

  /**
   * Whether the entries, with those on their way to the disk, take all the memory that they may.
   */
  boolean isFull(long unstoredBytes) {
    return heldBytes + unstoredBytes > heldBytesMax;
  }

  /** The heap of the stored entries in memory. */
  long heldBytes() {
    return heldBytes;
  }

  @Override
  public boolean load(long member, long index) {
    return catchUp.load(member, index, index > fallbackIndex);
  }

  Snapshot newestSnapshot() {
    return snapshot;
  }

  /** Whether the core asked for a snapshot, and the newest is too old. */
  boolean snapshotNeeded() {
    return snapshotNeeded;
  }

  /** About how many bytes of log a restart would replay. */
  long bytesSinceSnapshot() {
    return bytesSinceSnapshot;
  }

  private boolean knowsEveryMember(ConfState known) {
    return knows(known, configuration.voters())
        && knows(known, configuration.votersOutgoing())
        && knows(known, configuration.learners());
  }

  private static boolean knows(ConfState known, List<Long> members) {
    for (Long member : members) {
      if (!known.voters().contains(member)
          && !known.votersOutgoing().contains(member)
          && !known.learners().contains(member)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Whether the newest snapshot may be sent to a member; if not, a newer one is asked for. It must
   * contain every member, because one that joined later would have to refuse it. The log in memory
   * must continue it, unless it was taken for this purpose: while writes go on, each later one
   * could be outrun in the same way.
   */
  boolean claimSnapshot() {
    boolean isRecent = snapshotAwaited || snapshot.last().index() + 1 >= firstIndex();
    if (!isRecent || !knowsEveryMember(snapshot.confState())) {
      snapshotNeeded = true;
      return false;
    }
    snapshotAwaited = false;
    return true;
  }

  @Override
  public Optional<Snapshot> snapshot() {
    return snapshot.isEmpty() || snapshotDamaged ? Optional.empty() : Optional.of(snapshot);
  }
}
