package io.balsa.raft.log;

import io.balsa.data.Checks;
import io.balsa.raft.message.Entries;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.Snapshot;
import java.util.List;
import java.util.Optional;

/**
 * The core's view of a member's log: the <em>stable</em> entries in a {@link LogStorage}, followed
 * by the <em>unstable</em> ones that are not yet durable, with the commit and applied indexes.
 * Entries are <em>handed out</em> when a Ready carries them to the application.
 *
 * <p>A {@link io.balsa.raft.RawNode} creates and drives its own, so applications do not need this
 * class. Not thread-safe. A call that would break an invariant throws {@link
 * IllegalStateException}.
 */
public final class RaftLog {
  private final LogStorage storage;
  private final Unstable unstable;
  private final boolean appliesUnstable;
  private final long applyingBytesMax;
  // Invariant: applied <= applying <= committed. Up to applying entries are handed out.
  private long committed;
  private long applying;
  private long applied;
  private long applyingBytes;
  private boolean applyingPaused;

  /**
   * Creates a log in which all entries of {@code storage} are stable, and only the compacted ones
   * are committed.
   *
   * @param appliesUnstable whether committed entries may be handed out before they are durable,
   *     because the caller stores a Ready before applying it
   * @param applyingBytesMax the encoded size of entries that may be handed out and not applied
   */
  public RaftLog(LogStorage storage, boolean appliesUnstable, long applyingBytesMax) {
    this.storage = storage;
    this.unstable = new Unstable(storage.lastIndex() + 1);
    this.appliesUnstable = appliesUnstable;
    this.applyingBytesMax = applyingBytesMax;
    this.committed = storage.firstIndex() - 1;
    this.applying = committed;
    this.applied = committed;
  }

  // ---- Positions

  /** Returns the index of the first entry that is not compacted. */
  public long firstIndex() {
    Snapshot snapshot = unstable.snapshot();
    return snapshot.isEmpty() ? storage.firstIndex() : snapshot.last().index() + 1;
  }

  /** Returns the index of the last entry. */
  public long lastIndex() {
    if (!unstable.isEmpty()) {
      return unstable.end() - 1;
    }
    Snapshot snapshot = unstable.snapshot();
    return snapshot.isEmpty() ? storage.lastIndex() : snapshot.last().index();
  }

  /** Returns the term and index of the last entry. */
  public EntryId last() {
    long index = lastIndex();
    return new EntryId(term(index), index);
  }

  /** Returns the highest index known to be committed. */
  public long committed() {
    return committed;
  }

  /** Returns the highest index that the application has applied. */
  public long applied() {
    return applied;
  }

  /**
   * Returns the term of the entry at {@code index}.
   *
   * @throws EntryUnavailableException unless firstIndex − 1 ≤ index ≤ lastIndex
   */
  public long term(long index) {
    if (index < firstIndex() - 1) {
      throw EntryUnavailableException.compacted(index, firstIndex());
    }
    if (index > lastIndex()) {
      throw EntryUnavailableException.beyondLast(index, lastIndex());
    }
    if (!unstable.isEmpty() && index >= unstable.offset()) {
      return unstable.term(index);
    }
    EntryId snapshot = unstable.snapshot().last();
    return snapshot.index() != 0 && index == snapshot.index()
        ? snapshot.term()
        : storage.term(index);
  }

  /** Returns whether the term at {@code index} is available. */
  public boolean knowsTerm(long index) {
    return index >= firstIndex() - 1 && index <= lastIndex();
  }

  /** Returns whether the log has an entry with this term and index. */
  public boolean matches(EntryId id) {
    return hasTerm(id.index(), id.term());
  }

  // Without an id, which would be an object for every entry of every append.
  private boolean hasTerm(long index, long term) {
    return knowsTerm(index) && term(index) == term;
  }

  /**
   * Returns whether a log that ends with {@code other} is at least as up to date as this one (Raft
   * paper §5.4.1).
   */
  public boolean isUpToDate(EntryId other) {
    EntryId own = last();
    return other.term() > own.term() || other.term() == own.term() && other.index() >= own.index();
  }

  /**
   * Returns the last entry at or before {@code index} whose term is at most {@code term}. A log
   * with an entry of that term at {@code index} cannot match this one beyond it. The result's term
   * is 0 if it is unknown.
   */
  public EntryId lastAtMostTerm(long index, long term) {
    long place = index;
    while (knowsTerm(place) && term(place) > term) {
      place--;
    }
    return new EntryId(knowsTerm(place) ? term(place) : 0, place);
  }

  // ---- Reading

  /**
   * Returns the entries starting at {@code low}, up to {@code bytesMax} encoded bytes, but at least
   * one if there are any.
   *
   * @throws EntryUnavailableException if {@code low} is compacted
   */
  public List<Entry> entriesFrom(long low, long bytesMax) {
    long last = lastIndex();
    return low > last ? List.of() : slice(low, last + 1, bytesMax);
  }

  /**
   * Returns the entries from {@code low} inclusive to {@code high} exclusive, up to {@code
   * bytesMax} encoded bytes, but at least one.
   *
   * @throws EntryUnavailableException if the range is compacted or beyond the last entry
   */
  public List<Entry> slice(long low, long high, long bytesMax) {
    if (low < firstIndex()) {
      throw EntryUnavailableException.compacted(low, firstIndex());
    }
    if (high > lastIndex() + 1) {
      throw EntryUnavailableException.beyondLast(high - 1, lastIndex());
    }
    long offset = unstable.offset();
    if (low >= offset) {
      return unstable.slice(low, high, bytesMax);
    }
    long stableHigh = Math.min(high, offset);
    List<Entry> stable = storage.entries(low, stableHigh, bytesMax);
    long rest = bytesMax - encodedBytes(stable);
    if (high <= offset || stable.size() < stableHigh - low) {
      return stable;
    }
    List<Entry> newer = unstable.slice(offset, high, rest);
    if (newer.get(0).encodedBytes() > rest) {
      return stable;
    }
    return Entries.concat(stable, newer);
  }

  /** Returns the newest snapshot, stable or not, if there is one. */
  public Optional<Snapshot> snapshot() {
    return unstable.snapshot().isEmpty() ? storage.snapshot() : Optional.of(unstable.snapshot());
  }

  /** Returns the total encoded size of {@code entries}, in bytes. */
  public static long encodedBytes(List<Entry> entries) {
    long bytes = 0;
    for (int i = 0; i < entries.size(); i++) {
      bytes += entries.get(i).encodedBytes();
    }
    return bytes;
  }

  @Override
  public String toString() {
    return "log from "
        + firstIndex()
        + " to "
        + last()
        + ", committed "
        + committed
        + ", applying "
        + applying
        + ", applied "
        + applied
        + ", unstable from "
        + unstable.offset()
        + (hasUnstableSnapshot() ? " with " + unstable.snapshot() : "");
  }

  // ---- Appending

  /** Appends a non-empty list of entries that follow the last one. */
  public void append(List<Entry> entries) {
    append(entries, 0);
  }

  /**
   * Appends a leader's entries if the log has {@code previous}, and raises the commit index.
   * Existing entries are truncated only where they conflict, because the request may be a delayed
   * one.
   *
   * @return the last index now known to match the leader's log, or −1 if {@code previous} is
   *     missing
   */
  public long maybeAppend(EntryId previous, List<Entry> entries, long leaderCommit) {
    if (!matches(previous)) {
      return -1;
    }
    int agreeing = 0;
    while (agreeing < entries.size()
        && hasTerm(entries.get(agreeing).index(), entries.get(agreeing).term())) {
      agreeing++;
    }
    if (agreeing < entries.size()) {
      append(entries, agreeing);
    }
    long lastNew = previous.index() + entries.size();
    // Not simply leaderCommit: entries past the append may be left from an older leader and are
    // not known to agree (Raft paper §5.3, figure 2).
    commitTo(Math.min(leaderCommit, lastNew));
    return lastNew;
  }

  private void append(List<Entry> entries, int from) {
    long first = entries.get(from).index();
    Checks.invariant(
        first > committed,
        "log: committed entry would be replaced: index, commit",
        first,
        committed);
    Checks.invariant(
        first <= lastIndex() + 1, "log: entries are missing: first, last", first, lastIndex());
    unstable.append(entries, from);
  }

  /** Replaces the whole log with a snapshot that is still to be stored. */
  public void restore(Snapshot snapshot) {
    unstable.restore(snapshot);
    committed = snapshot.last().index();
  }

  // ---- Committing

  /**
   * Raises the commit index to {@code index}; never lowers it.
   *
   * @throws IllegalStateException if {@code index} is beyond the last entry, which means that
   *     acknowledged entries were lost
   */
  public void commitTo(long index) {
    Checks.invariant(
        index <= lastIndex(),
        "log: commit is beyond the last entry, was the log lost or truncated: commit, last",
        index,
        lastIndex());
    committed = Math.max(committed, index);
  }

  /**
   * Commits up to {@code index}, which a quorum has stored, if that entry is of the leader's {@code
   * term}. Entries of older terms are committed only by a later one (Raft paper §5.4.2).
   *
   * @return whether the commit index advanced
   */
  public boolean maybeCommit(long index, long term) {
    if (index <= committed || !knowsTerm(index) || term(index) != term) {
      return false;
    }
    commitTo(index);
    return true;
  }

  // ---- Storing

  /** Returns whether there are entries to hand out for storing. */
  public boolean hasNextUnstableEntries() {
    return unstable.hasNextEntries();
  }

  /** Returns the entries to hand out for storing. */
  public List<Entry> nextUnstableEntries() {
    return unstable.nextEntries();
  }

  /** Returns whether any entry is not known to be durable, handed out or not. */
  public boolean hasUnstableEntries() {
    return !unstable.isEmpty();
  }

  /** Returns the snapshot to hand out for storing, or {@link Snapshot#EMPTY}. */
  public Snapshot nextUnstableSnapshot() {
    return unstable.nextSnapshot();
  }

  /** Returns whether a snapshot is not known to be durable, handed out or not. */
  public boolean hasUnstableSnapshot() {
    return !unstable.snapshot().isEmpty();
  }

  /** Records that all unstable entries and the snapshot were handed out for storing. */
  public void acceptUnstable() {
    unstable.acceptInProgress();
  }

  /** Records that everything up to {@code last} is durable; ignored if that entry was replaced. */
  public void stableTo(EntryId last) {
    unstable.stableTo(last);
  }

  /** Records that the snapshot that ends at {@code index} is durable. */
  public void stableSnapshotTo(long index) {
    unstable.stableSnapshotTo(index);
  }

  // ---- Applying

  /** Returns whether there are committed entries to hand out. */
  public boolean hasNextCommittedEntries() {
    return !applyingPaused && !hasUnstableSnapshot() && applying < applicableIndex();
  }

  /** Returns the committed entries to hand out, within the byte limit. */
  public List<Entry> nextCommittedEntries() {
    if (!hasNextCommittedEntries()) {
      return List.of();
    }
    return slice(applying + 1, applicableIndex() + 1, applyingBytesMax - applyingBytes);
  }

  /** Records that these committed entries, at least one, were handed out. */
  public void acceptApplying(List<Entry> entries) {
    long index = entries.get(entries.size() - 1).index();
    Checks.invariant(
        index <= committed, "log: applying is beyond commit: index, commit", index, committed);
    applying = index;
    applyingBytes += encodedBytes(entries);
    // A list that was cut waits as well: the rest must not follow as if the limit had room.
    applyingPaused = applyingBytes >= applyingBytesMax || index < applicableIndex();
  }

  /**
   * Records that the application has applied all entries up to {@code index}.
   *
   * @param bytes the encoded size of the entries that this acknowledges
   */
  public void appliedTo(long index, long bytes) {
    Checks.invariant(
        index >= applied, "log: applied would move back: index, applied", index, applied);
    Checks.invariant(
        index <= committed, "log: applied is beyond commit: index, commit", index, committed);
    applied = index;
    applying = Math.max(applying, index);
    applyingBytes = Math.max(0, applyingBytes - bytes);
    applyingPaused = applyingBytes >= applyingBytesMax;
  }

  private long applicableIndex() {
    return appliesUnstable ? committed : Math.min(committed, unstable.offset() - 1);
  }
}
