package io.balsa.engine.replica.snapshot;

import io.balsa.data.Bytes;
import io.balsa.engine.DiskInput;
import io.balsa.engine.RaftInput;
import io.balsa.engine.RaftView;
import io.balsa.engine.SnapshotIo;
import io.balsa.engine.ValueIo;
import io.balsa.engine.disk.StoredValues;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when to take a snapshot of this member's own state, and takes it in parts while entries
 * go on being applied. One part is at the disk at a time, which bounds the memory. The last part
 * goes there once the values that the others name are durable.
 *
 * <p>A start replays the log since the newest snapshot. A large snapshot waits for a long log, and
 * pauses to leave the thread to clients. It stops waiting at the replay limits of the options, and
 * stops pausing at twice the limits. Writes never wait for it. An orderly stop takes a last one.
 *
 * <p>Space comes back only when the two snapshots that the disk keeps are recent. Without new
 * entries, the newest is taken again if it names other value segments than the state does now, and
 * then a copy of it takes the place of the older one.
 */
final class Snapshots {
  private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);
  private static final int PART_BYTES = 256 * 1024;
  private static final int RETRY_TICKS = 50;
  private static final long SMALL_BYTES = 1 << 20;

  // Below the replay limits, what snapshots cost the disk stays a part of what the log does.
  private static final int LOG_TO_SNAPSHOT = 3;

  // A stop takes no snapshot of less log: the next start replays it in the time of a few fsyncs.
  private static final long SHORT_ENTRIES = 1_000;
  // Nor one that takes longer than the replay: so many of its bytes cost as much as one of log.
  private static final int SNAPSHOT_TO_REPLAY = 20;

  // After a start, the clients that have waited for a leader go before a large snapshot.
  private static final int START_TICKS = 20;

  /**
   * A snapshot of this process.
   *
   * @param segments that it names, with their lengths
   */
  record Taken(long index, SortedMap<Long, Long> segments) {
    static final Taken NONE = new Taken(0, Collections.emptySortedMap());

    boolean namesAny(Collection<Long> some) {
      return !Collections.disjoint(segments.keySet(), some);
    }
  }

  private final ReplicaState state;
  private final StoredValues values;
  private Taken newest = Taken.NONE; // The raft loop may not have heard of it yet.
  private boolean newestLost;
  private boolean hasCopy; // Of the newest.
  private boolean owesCopy; // The newest was taken again, which deletes a copy that it had.
  private long indexWanted; // By a full disk, to release its log; 0 for none.
  private long expectedBytes; // Of the next one, as the disk was told.
  private int startTicks = START_TICKS; // Counted down while there is a leader.
  // The raft loop counts the bytes of log from the end of a snapshot, a start from its beginning.
  private long logBytesWhileTaken;
  private long logBytesAtBegin;

  private Taken taking; // Null while none is taken.
  private boolean isCopy;
  private long ticket;
  private Snapshot snapshot; // Null while none is taken.
  private StateMachine.Content content;
  private DiskInput.WriteSnapshot last; // Null while it is not there.
  private long forceTicket;
  private long lastBytes;
  private int waitTicks;
  private long pausedAt = -1; // The offset of the part that waits for the next tick.

  Snapshots(ReplicaState state, StoredValues values) {
    this.state = state;
    this.values = values;
  }

  /**
   * Begins a snapshot of the state if it is time for one.
   *
   * @param isWanted whether there is another reason for one than the length of the log
   */
  void maybeTake(boolean isWanted) {
    StateMachine machine = state.machine();
    RaftView view = state.view();
    if (snapshot != null || waitTicks > 0 || view.lastSnapshot() < newest.index()) {
      return;
    }
    long entries = machine.applied().index() - view.lastSnapshot();
    if (newestLost && entries >= 0) {
      begin(machine);
      return;
    }
    boolean isForSpace =
        isWanted || owesCopy || (indexWanted > 0 && indexWanted <= machine.applied().index());
    if (entries == 0 && isForSpace && view.lastSnapshot() > 0) {
      takeAgain(machine);
    }
    if (entries <= 0) {
      return;
    }
    boolean isBetterSoon = view.commitIndex() - machine.applied().index() > entries;
    if (view.snapshotNeeded()
        || isForSpace
        || hasReachedReplayLimits(1)
        || (isLong(entries, view) && isWorthIt(view) && !isBetterSoon && !isStarting())) {
      begin(machine);
    }
  }

  /** The member stops in order: begins a snapshot if that shortens the restart. */
  void maybeTakeLast() {
    RaftView view = state.view();
    long entries = state.applied().index() - view.lastSnapshot();
    long bytes = logBytesWhileTaken + view.logBytesSinceSnapshot();
    if (entries > 0
        && (entries >= SHORT_ENTRIES || bytes >= SMALL_BYTES)
        && state.store().indexBytes() <= SNAPSHOT_TO_REPLAY * Math.max(bytes, SMALL_BYTES)
        && !view.diskFull()) {
      begin(state.machine());
    }
  }

  private void takeAgain(StateMachine machine) {
    if (!newest.equals(new Taken(machine.applied().index(), values.segments()))) {
      begin(machine);
    } else if (!hasCopy) {
      begin(machine, true);
    }
  }

  /** The newest snapshot of this process, if none is under way that could replace it; else none. */
  Taken newestAlone() {
    return snapshot == null ? newest : Taken.NONE;
  }

  /** Whether a start would have much to apply. */
  private boolean isLong(long entries, RaftView view) {
    return entries >= state.options().snapshotEntries
        || view.logBytesSinceSnapshot() >= state.options().snapshotLogBytes;
  }

  /**
   * Whether the snapshot, which names every key, will be small beside the log that it stands for.
   */
  private boolean isWorthIt(RaftView view) {
    return lastBytes <= SMALL_BYTES || view.logBytesSinceSnapshot() >= LOG_TO_SNAPSHOT * lastBytes;
  }

  private boolean isStarting() {
    return startTicks > 0 && state.store().indexBytes() > SMALL_BYTES;
  }

  /** Whether the log since the newest snapshot is so many times as long as either limit. */
  private boolean hasReachedReplayLimits(int times) {
    RaftView view = state.view();
    long entries = state.machine().applied().index() - view.lastSnapshot();
    long bytes = logBytesWhileTaken + view.logBytesSinceSnapshot();
    return entries >= times * state.options().replayEntries
        || bytes >= times * state.options().replayBytes;
  }

  /** Not if a member or a stop waits for the snapshot, or if the log outgrows it. */
  private boolean mayPause() {
    return !state.isStopped() && !state.view().snapshotNeeded() && !hasReachedReplayLimits(2);
  }

  /** The newest snapshot is damaged: another is taken, even of the same state. */
  void replaceNewest() {
    newestLost = true;
  }

  boolean isTaking() {
    return snapshot != null;
  }

  /** Whether it counts ticks, or waits for the next one. */
  boolean needsTicks() {
    return waitTicks > 0 || startTicks > 0 || pausedAt >= 0;
  }

  void tick() {
    // A snapshot has what the index has, mostly in less space.
    long bytes = Math.max(lastBytes, state.store().indexBytes());
    if (Math.abs(bytes - expectedBytes) > Math.max(PART_BYTES, expectedBytes / 8)) {
      expectedBytes = bytes;
      state.out().toDisk(new DiskInput.ExpectSnapshot(bytes));
    }
    if (waitTicks > 0) {
      waitTicks--;
    }
    if (startTicks > 0 && state.view().leader() != Message.NOBODY) {
      startTicks--;
    }
    if (pausedAt >= 0) {
      long offset = pausedAt;
      pausedAt = -1;
      write(offset);
    }
  }

  private void begin(StateMachine machine) {
    begin(machine, false);
  }

  private void begin(StateMachine machine, boolean asCopy) {
    snapshot = machine.snapshotName();
    taking = new Taken(snapshot.last().index(), values.segments());
    isCopy = asCopy;
    logBytesAtBegin = state.view().logBytesSinceSnapshot();
    content = machine.content(taking.segments());
    write(0);
  }

  private void write(long offset) {
    ticket++;
    if (offset == 0 && mayPause() && content.prepare()) {
      pausedAt = 0;
      return;
    }
    Bytes part = content.nextPart(PART_BYTES);
    DiskInput.WriteSnapshot write =
        new DiskInput.WriteSnapshot(
            ticket, state.self(), snapshot, offset, part, content.isAtEnd(), isCopy);
    if (content.isAtEnd()) {
      last = write;
      forceTicket = values.force();
    } else {
      state.out().toDisk(write);
    }
  }

  /** The values were made durable, or could not be. */
  void answered(ValueIo answer) {
    if (last == null) {
      return;
    }
    if (answer instanceof ValueIo.Forced forced && forced.ticket() == forceTicket) {
      state.out().toDisk(last);
      last = null;
    } else if (answer instanceof ValueIo.Failed failed && failed.ticket() == forceTicket) {
      giveUp(failed.reason());
    }
  }

  /** The disk is full, and wants a snapshot that reaches this index. */
  void wanted(long index) {
    indexWanted = index;
  }

  /** The disk wrote a part, or failed to. */
  void answered(SnapshotIo answer) {
    if (snapshot == null || answer.ticket() != ticket) {
      return;
    }
    switch (answer) {
      case SnapshotIo.Failed failed -> giveUp(failed.reason());
      case SnapshotIo.Written written -> {
        if (written.durable()) {
          taken(written.nextOffset());
        } else if (content.isPaused() && mayPause()) {
          pausedAt = written.nextOffset();
        } else {
          write(written.nextOffset());
        }
      }
      case SnapshotIo.Part _ -> {} // Only a read is answered with a part.
    }
  }

  private void taken(long bytes) {
    LOG.info(
        "snapshot taken member={} index={} bytes={} copy={}",
        Long.toHexString(state.self()),
        snapshot.last().index(),
        bytes,
        isCopy);
    lastBytes = bytes;
    logBytesWhileTaken = Math.max(0, state.view().logBytesSinceSnapshot() - logBytesAtBegin);
    state.counts().snapshotsTaken++;
    owesCopy = !isCopy && taking.index() == state.view().lastSnapshot() && (hasCopy || !newestLost);
    hasCopy = isCopy;
    newestLost &= isCopy;
    newest = taking;
    indexWanted = 0;
    if (state.isStopped()) { // The raft loop has ended, and needs no entry any more.
      state.out().toDisk(new DiskInput.Release(snapshot, Long.MAX_VALUE));
    } else {
      state.out().toRaft(new RaftInput.SnapshotTaken(snapshot));
    }
    end();
  }

  private void giveUp(String reason) {
    LOG.warn("snapshot not taken index={} reason={}", snapshot.last().index(), reason);
    waitTicks = RETRY_TICKS;
    end();
  }

  void abandon() {
    if (snapshot != null) {
      end();
    }
  }

  private void end() {
    content.close();
    content = null;
    pausedAt = -1;
    snapshot = null;
    taking = null;
    last = null;
  }
}
