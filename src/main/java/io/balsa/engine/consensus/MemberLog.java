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
import io.balsa.storage.Recovered;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The durable log of this member, as the core reads it: the newest entries, and a snapshot of the
 * older ones. The snapshot is given out only if the log in memory continues it and its
 * configuration contains every member. A member that joined later would have to refuse it.
 */
final class MemberLog extends MemoryStorage {

  private final long keepEntries;
  private final long keepBytes;
  private final long laggingBytes;
  private Snapshot snapshot;
  private ConfState configuration;
  private boolean snapshotNeeded;
  private boolean snapshotAwaited; // It was taken for a member, and not given out yet.
  private boolean snapshotDamaged;
  private long bytesSinceSnapshot;
  private long heldBytes; // Of all entries in memory.

  /** Continues what the disk holds. */
  MemberLog(Recovered recovered, Replayed replayed, RaftLoopOptions options) {
    keepEntries = options.catchUpEntries();
    keepBytes = options.catchUpBytes();
    laggingBytes = options.laggingBytes();
    snapshot = recovered.snapshot();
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

  void stored(StorageAppend batch) {
    if (!batch.hardState().isEmpty()) {
      setHardState(batch.hardState());
    }
    if (!batch.snapshot().isEmpty()) {
      applySnapshot(batch.snapshot());
      heldBytes = 0;
      tookSnapshot(batch.snapshot());
    }
    append(batch.entries());
  }

  @Override
  public void append(List<Entry> added) {
    if (!added.isEmpty() && added.get(0).index() <= lastIndex()) {
      long from = Math.max(firstIndex(), added.get(0).index());
      heldBytes -= bytes(entries(from, lastIndex() + 1, Long.MAX_VALUE));
    }
    super.append(added);
    long bytes = bytes(added);
    bytesSinceSnapshot += bytes;
    heldBytes += bytes;
  }

  /** The bytes of the entries that are still in memory. */
  private long bytes(List<Entry> some) {
    long bytes = 0;
    for (Entry entry : some) {
      bytes += entry.index() < firstIndex() ? 0 : entry.encodedBytes();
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
    tookSnapshot(taken);
    return true;
  }

  /**
   * Gives back the memory of the oldest entries once a quarter more than the limits is in memory. A
   * member that needs one of them later gets a snapshot.
   */
  void trim(RawNode node) {
    long last = firstIndex() - 1;
    boolean isLong =
        lastIndex() - firstIndex() > keepEntries + keepEntries / 4
            || heldBytes > keepBytes + keepBytes / 4;
    if (!isLong || node.applied() <= last) {
      return;
    }
    long lacking = firstLacking(node.isLeader() ? node.status().progress().values() : List.of());
    while (last < node.applied()) { // One at a time: for a member that lags, nearly all stay.
      boolean isWanted = lastIndex() - last <= keepEntries && heldBytes <= keepBytes;
      if (isWanted || (last + 1 >= lacking && heldBytes <= laggingBytes)) {
        break;
      }
      last++;
      heldBytes -= entries(last, last + 1, Long.MAX_VALUE).get(0).encodedBytes();
    }
    compact(last);
  }

  /** The first entry in memory that another member has yet to get. */
  private long firstLacking(Collection<Progress> peers) {
    if (snapshotNeeded) {
      return firstIndex(); // The lagging member continues behind the snapshot, which is taken soon.
    }
    // The core asks again with its next message to the member. Without these entries the snapshot
    // would be too old by then, and so would each later one while writes go on.
    long behindSnapshot = snapshot.last().index() + 1;
    long first =
        snapshotAwaited && behindSnapshot >= firstIndex() ? behindSnapshot : Long.MAX_VALUE;
    for (Progress peer : peers) {
      long next =
          switch (peer.state()) {
            case REPLICATE -> peer.match() + 1;
            case PROBE -> peer.next(); // Behind a snapshot, if one has just been delivered.
            case SNAPSHOT -> peer.pendingSnapshot() + 1;
          };
      first = next < firstIndex() ? first : Math.min(first, next);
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

  /** Whether the entries take all the memory that they may. */
  boolean isFull() {
    return heldBytes > laggingBytes;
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

  @Override
  public Optional<Snapshot> snapshot() {
    if (snapshot.isEmpty() || snapshotDamaged) {
      return Optional.empty();
    }
    if (snapshot.last().index() + 1 < firstIndex() || !knowsEveryMember(snapshot.confState())) {
      snapshotNeeded = true;
      return Optional.empty();
    }
    snapshotAwaited = false;
    return Optional.of(snapshot);
  }
}
