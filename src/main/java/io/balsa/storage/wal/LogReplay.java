package io.balsa.storage.wal;

import io.balsa.data.MalformedException;
import io.balsa.data.Text;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.HardState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * What the records of a log add up to, and the rules that they must keep. A log may be larger than
 * the heap, so only its tail is kept: the newest entries, and all that are not committed.
 */
final class LogReplay {
  private static final int ENTRY_OBJECTS_BYTES = 64;

  private final EntryId prunable;
  private final long tailBytesMax;
  private final Consumer<Entry> leftOut;
  private boolean started;
  private HardState hardState = HardState.EMPTY;
  private EntryId last = EntryId.ZERO;
  private EntryId installed = EntryId.ZERO;
  private final List<EntryId> marks = new ArrayList<>();
  // Invariant: without a hole up to the last entry; empty only if firstIndex is behind that.
  private final Deque<Entry> tail = new ArrayDeque<>();
  private long tailBytes;
  private long lastLeftOut;
  private long firstIndex = 1;

  /**
   * @param prunable a snapshot known to be good: entries up to it may be forgotten once its mark is
   *     met
   * @param tailBytesMax the heap for entries, unless more are not committed
   * @param leftOut takes the entries that leave the tail because it is full
   */
  LogReplay(EntryId prunable, long tailBytesMax, Consumer<Entry> leftOut) {
    this.prunable = prunable;
    this.tailBytesMax = tailBytesMax;
    this.leftOut = leftOut;
  }

  HardState hardState() {
    return hardState;
  }

  EntryId last() {
    return last;
  }

  /** The newest snapshot that replaced the log, {@link EntryId#ZERO} for none. */
  EntryId installed() {
    return installed;
  }

  /** The newest snapshots, ascending. */
  List<EntryId> marks() {
    return List.copyOf(marks);
  }

  /** The newest entries. Those between {@link #firstIndex} and them are committed. */
  List<Entry> tail() {
    return List.copyOf(tail);
  }

  /** The first index from which on the log is without a hole; last + 1 when it is empty. */
  long firstIndex() {
    return firstIndex;
  }

  void apply(Record record) throws MalformedException {
    switch (record) {
      case Record.Head head -> apply(head);
      case Record.Batch batch -> apply(batch);
      case Record.Mark mark -> mark(mark.snapshot());
      case Record.End _ -> {}
    }
  }

  private void apply(Record.Head head) throws MalformedException {
    if (!started) {
      started = true;
      hardState = head.hardState();
      last = head.last();
      firstIndex = last.index() + 1;
      head.marks().forEach(this::mark);
    } else if (!head.hardState().equals(hardState) || !head.last().equals(last)) {
      throw new MalformedException(
          Text.format(
              "segment begins after %s and %s, but the one before it ended after %s and %s",
              head.last(), head.hardState(), last, hardState));
    }
  }

  private void apply(Record.Batch batch) throws MalformedException {
    if (batch.installed().index() > 0) {
      installed = batch.installed();
      last = installed;
      tail.clear();
      tailBytes = 0;
      firstIndex = last.index() + 1;
      mark(installed);
    }
    for (Entry entry : batch.entries()) {
      append(entry);
    }
    if (!batch.hardState().isEmpty()) {
      hardState = batch.hardState();
    }
    if (hardState.commit() > last.index()) {
      throw new MalformedException(
          Text.format(
              "commit index %d beyond the last entry %d", hardState.commit(), last.index()));
    }
    while (tailBytes > tailBytesMax
        && tail.size() > 1
        && tail.getFirst().index() <= hardState.commit()) {
      Entry oldest = tail.removeFirst();
      tailBytes -= heapBytes(oldest);
      lastLeftOut = oldest.index();
      leftOut.accept(oldest);
    }
  }

  private static long heapBytes(Entry entry) {
    return ENTRY_OBJECTS_BYTES + entry.encodedBytes();
  }

  private void append(Entry entry) throws MalformedException {
    long index = entry.index();
    if (index < 1 || index > last.index() + 1) {
      throw new MalformedException(
          Text.format("entry %d does not follow entry %d", index, last.index()));
    }
    if (index <= lastLeftOut) {
      throw new MalformedException(Text.format("entry %d replaces a committed one", index));
    }
    firstIndex = Math.min(firstIndex, index);
    while (!tail.isEmpty() && tail.getLast().index() >= index) {
      tailBytes -= heapBytes(tail.removeLast());
    }
    tail.add(entry);
    tailBytes += heapBytes(entry);
    last = entry.id();
  }

  private void mark(EntryId snapshot) {
    remember(marks, snapshot);
    if (snapshot.equals(prunable)) {
      dropThrough(snapshot.index());
    }
  }

  private void dropThrough(long index) {
    firstIndex = Math.max(firstIndex, Math.min(index, last.index()) + 1);
    while (!tail.isEmpty() && tail.getFirst().index() < firstIndex) {
      tailBytes -= heapBytes(tail.removeFirst());
    }
  }

  /** Adds a mark to the newest ones. */
  static void remember(List<EntryId> marks, EntryId snapshot) {
    if (marks.isEmpty() || marks.get(marks.size() - 1).index() < snapshot.index()) {
      marks.add(snapshot);
      if (marks.size() > Record.MARKS_MAX) {
        marks.remove(0);
      }
    }
  }
}
