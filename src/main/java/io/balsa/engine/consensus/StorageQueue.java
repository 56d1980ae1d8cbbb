package io.balsa.engine.consensus;

import io.balsa.data.InvariantException;
import io.balsa.raft.message.HardState;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Batches that must become durable, in order. The disk writes one group of batches at a time; the
 * next group is collected meanwhile.
 *
 * <p>A commit index alone needs no sync, and no message waits for it. It is written with the next
 * batch, or alone after a tick, so that single entries cost one write, not two. After a
 * configuration change the commit index is synced at once: a voter that forgot the change would ask
 * removed members for votes.
 */
final class StorageQueue {
  /**
   * A batch, and the messages beside its own responses that wait for it.
   *
   * @param withheld to other members
   */
  record Batch(Message.StorageAppend append, List<Message> withheld) {
    private boolean needsDisk() {
      return append.mustSync() || !append.entries().isEmpty() || !append.snapshot().isEmpty();
    }

    private Batch with(HardState hardState) {
      return new Batch(
          new Message.StorageAppend(
              append.from(),
              append.to(),
              hardState,
              append.entries(),
              append.snapshot(),
              append.mustSync(),
              append.responses()),
          withheld);
    }
  }

  private final long member;
  // Invariant: the first storing batches are with the disk writer, the others wait for their turn.
  private final Deque<Batch> batches = new ArrayDeque<>();
  private long entryBytes;
  private int storing;
  private long storingSince;
  private HardState commit = HardState.EMPTY; // Not with the disk yet.
  private long commitSince;
  private boolean commitForced;

  StorageQueue(long member) {
    this.member = member;
  }

  int size() {
    return batches.size();
  }

  /** The heap of the entries that are not stored yet. */
  long entryBytes() {
    return entryBytes;
  }

  void add(Batch batch) {
    entryBytes += MemberLog.heapBytes(batch.append().entries());
    batches.add(batch);
  }

  /** The commit index must be durable soon. */
  void forceCommit() {
    commitForced = true;
  }

  /** Takes out the first batch if it need not wait for the disk; else returns null. */
  Batch takeFree(long tick) {
    Batch first = storing == 0 ? batches.peek() : null;
    if (first == null || first.needsDisk()) {
      return null;
    }
    if (!first.append().hardState().isEmpty()) {
      commitSince = commit.isEmpty() ? tick : commitSince;
      commit = first.append().hardState();
    }
    return batches.remove();
  }

  /** The batches to give the disk now; often none. */
  List<Message.StorageAppend> handOver(long tick) {
    if (storing > 0) {
      return List.of();
    }
    if (!commit.isEmpty() && !batches.isEmpty()) {
      Batch first = batches.remove();
      batches.addFirst(first.append().hardState().isEmpty() ? first.with(commit) : first);
    } else if (!commit.isEmpty() && (commitForced || tick > commitSince)) {
      batches.add(ofCommit());
    }
    commitForced = false;
    if (batches.isEmpty()) {
      return List.of();
    }
    commit = HardState.EMPTY;
    storingSince = tick;
    storing = batches.size();
    List<Message.StorageAppend> appends = new ArrayList<>(storing);
    for (Batch batch : batches) {
      appends.add(batch.append());
    }
    return appends;
  }

  private Batch ofCommit() {
    return new Batch(
        new Message.StorageAppend(
            member,
            Message.APPEND_THREAD,
            commit,
            List.of(),
            Snapshot.EMPTY,
            commitForced,
            List.of()),
        List.of());
  }

  /** Takes out the first batch, which is durable now. */
  Batch stored(Message.StorageAppend append) {
    Batch batch = batches.remove();
    storing--;
    entryBytes -= MemberLog.heapBytes(append.entries());
    if (append != batch.append()) {
      throw new InvariantException("raft loop: batches were stored out of order");
    }
    return batch;
  }

  /** How many ticks the disk has worked on the present group; 0 while it has none. */
  long stalledTicks(long tick) {
    return storing == 0 ? 0 : tick - storingSince;
  }
}
