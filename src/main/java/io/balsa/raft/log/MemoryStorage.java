package io.balsa.raft.log;

import io.balsa.data.Checks;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.HardState;
import io.balsa.raft.message.Snapshot;
import java.util.List;
import java.util.Optional;

/**
 * A {@link LogStorage} in memory. It makes nothing durable: the application fills it from its own
 * files at the start, and updates it with each Ready that it stores. Use it from the core's thread
 * only.
 */
public class MemoryStorage implements LogStorage {
  private HardState hardState = HardState.EMPTY;
  private Snapshot snapshot = Snapshot.EMPTY;
  // The position before the first entry.
  private EntryId before = EntryId.ZERO;
  private final EntryQueue entries = new EntryQueue();

  /** Creates an empty log without a configuration. */
  public MemoryStorage() {}

  @Override
  public InitialState initialState() {
    return new InitialState(hardState, snapshot.confState());
  }

  @Override
  public List<Entry> entries(long low, long high, long bytesMax) {
    if (low < firstIndex()) {
      throw EntryUnavailableException.compacted(low, firstIndex());
    }
    if (high > lastIndex() + 1) {
      throw EntryUnavailableException.beyondLast(high - 1, lastIndex());
    }
    return entries.slice(place(low), place(high), bytesMax);
  }

  @Override
  public long term(long index) {
    if (index < before.index()) {
      throw EntryUnavailableException.compacted(index, firstIndex());
    }
    if (index > lastIndex()) {
      throw EntryUnavailableException.beyondLast(index, lastIndex());
    }
    return index == before.index() ? before.term() : entries.get(place(index)).term();
  }

  @Override
  public long firstIndex() {
    return before.index() + 1;
  }

  @Override
  public long lastIndex() {
    return before.index() + entries.size();
  }

  @Override
  public Optional<Snapshot> snapshot() {
    return snapshot.isEmpty() ? Optional.empty() : Optional.of(snapshot);
  }

  /**
   * Replaces the hard state, unless {@code state} is {@linkplain HardState#isEmpty empty}, which in
   * a Ready means "unchanged".
   */
  public void setHardState(HardState state) {
    if (!state.isEmpty()) {
      hardState = state;
    }
  }

  /**
   * Appends consecutive entries. The first replaces any entry at its index and all after it.
   * Entries before {@link #firstIndex} are skipped.
   *
   * @throws IllegalStateException if they would leave a gap after the last entry
   */
  public void append(List<Entry> added) {
    int known = 0;
    while (known < added.size() && added.get(known).index() < firstIndex()) {
      known++;
    }
    if (known == added.size()) {
      return;
    }
    long first = added.get(known).index();
    Checks.invariant(
        first <= lastIndex() + 1, "storage: entries are missing between", lastIndex(), first);
    entries.truncate(place(first));
    entries.append(added, known);
  }

  /**
   * Drops the entries up to and including {@code index}, in time proportional to their number. The
   * index must not exceed {@link io.balsa.raft.RawNode#applied} or that of the latest {@linkplain
   * #createSnapshot snapshot}.
   *
   * @return false if they were already dropped
   * @throws EntryUnavailableException if {@code index} is beyond the last entry
   */
  public boolean compact(long index) {
    if (index <= before.index()) {
      return false;
    }
    EntryId last = new EntryId(term(index), index);
    entries.dropFirst(place(index + 1));
    before = last;
    return true;
  }

  /**
   * Records that the application has stored its state as of {@code index}, so that the snapshot can
   * be sent to lagging members. The entries stay until {@link #compact}.
   *
   * @param confState the configuration as of {@code index}
   * @return the newest snapshot, which is the existing one unless {@code index} is beyond it
   * @throws EntryUnavailableException if {@code index} is beyond the last entry
   */
  public Snapshot createSnapshot(long index, ConfState confState) {
    if (index > snapshot.last().index()) {
      snapshot = new Snapshot(new EntryId(term(index), index), confState);
    }
    return snapshot;
  }

  /**
   * Replaces the whole log with a snapshot from a Ready or, at the start, from the application's
   * files.
   *
   * @throws IllegalStateException if it is not newer than the current snapshot
   */
  public void applySnapshot(Snapshot newer) {
    Checks.invariant(
        snapshot.isEmpty() || newer.last().index() > snapshot.last().index(),
        "storage: snapshot is out of date",
        newer.last().index(),
        snapshot.last().index());
    snapshot = newer;
    before = newer.last();
    entries.truncate(0);
  }

  private int place(long index) {
    return Math.toIntExact(index - firstIndex());
  }
}
