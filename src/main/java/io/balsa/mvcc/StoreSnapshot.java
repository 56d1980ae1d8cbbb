package io.balsa.mvcc;

import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.Checks;
import io.balsa.mvcc.command.View;
import io.balsa.mvcc.lease.Lease;
import java.util.List;
import java.util.Map;

/**
 * A store as it was at one revision, read in slices while commands and compactions go on.
 *
 * <p>Of values it only says where they lie; {@link SnapshotFiller} puts them in.
 *
 * <p>Its content is, in this order: a header; the leases, each behind what is recorded of its time
 * and with the answers of its session; the items at the compact revision, by key; what that
 * revision changed, puts that it deleted again included; then every change since, in the order in
 * which it was made; the end with totals. It depends on nothing but the applied commands, so the
 * slices of two equal stores, put end to end, are equal bytes.
 *
 * <p>On the store's own thread. Until it is read to its end or closed, the snapshot keeps from
 * being freed what only it still needs. Taking it copies the lists of leases and of sessions, and
 * nothing else.
 */
public final class StoreSnapshot implements AutoCloseable {
  static final int FORMAT_FILLED = 1;
  static final int FORMAT = 2;

  // The kinds of records.
  static final int HEADER = 1;
  static final int LEASE = 2;
  static final int ITEM = 3;
  static final int COMPACTED_PUT = 4;
  static final int COMPACTED_DELETE = 5;
  static final int PUT = 6;
  static final int PUT_LAST = 7; // The last change of its revision, as the next but one.
  static final int DELETE = 8;
  static final int DELETE_LAST = 9;
  static final int END = 10;
  static final int SESSION = 11; // A lease with answers, in the place of its own record.
  static final int ANSWER = 12;
  static final int REMAINING = 13; // What is recorded of the lease that follows.
  static final int COMPACTED_GONE = 14; // A put that the same transaction deleted again.
  static final int OWNER = 15; // Of the lease that follows, before what is recorded of it.
  static final int MARK = 16; // The emptySeconds of the lease that follows, before its owner.

  private static final int RECORD_BYTES_MAX = 64; // Without key and value.
  private static final int STEPS_MAX = 32 * 1024; // Versions that are looked at: some 8 ms.
  // From a version to the one before, in one slice: each waits for memory.
  private static final int HOPS_MAX = 1024;

  private enum Section {
    HEADER,
    LEASES,
    ITEMS,
    COMPACTED,
    HISTORY,
    END,
    OVER
  }

  private final Store store;
  private final boolean hasKeys;
  private final long revision;
  private final long compactRevision;
  private final long hash;
  private final long leaseSequence;
  private final List<Lease> leases;
  private final Map<Long, Sessions.Answer[]> sessions;
  private final long keys;
  private final long versions;

  private Section section = Section.HEADER;
  private boolean holding;
  private int leaseAt;
  private int leaseRecordAt; // The lease itself, then its answers.
  private Bytes keyAt = Bytes.EMPTY; // The lowest key that is not yet read.
  private int steps; // Since the last pause.
  private int hops; // In this slice.
  private FirstChanges firstChanges; // Null where it is of no use.
  private Chunk chunk;
  private long changeRevision;
  private int changeAt;
  private long changePosition;
  private final ByteWriter slice = new ByteWriter(0); // Kept, for it is as large each time.
  private int bytesMax;

  /**
   * Begins one.
   *
   * @param hasKeys whether it has keys and history; else it ends behind the leases, as of a store
   *     that is compacted to its revision
   */
  StoreSnapshot(Store store, boolean hasKeys) {
    this.store = store;
    this.hasKeys = hasKeys;
    revision = store.revision();
    compactRevision = hasKeys ? store.compactRevision() : revision;
    hash = store.stateHash();
    leaseSequence = store.leaseSequence();
    leases = store.leases();
    sessions = store.sessions().copy();
    keys = store.keys();
    versions = store.revisions();
    changeRevision = compactRevision;
    if (hasKeys) {
      chunk = store.history().chunk(compactRevision);
      holding = true;
      firstChanges = FirstChanges.paysOff(store) ? new FirstChanges(store) : null;
      store.sweep().hold(compactRevision);
    }
  }

  /** The leases in the order of their ids. */
  public List<Lease> leases() {
    return leases;
  }

  /** Goes back to the beginning of a snapshot without keys. */
  public void restart() {
    Checks.invariant(!hasKeys, "a snapshot with keys is read once, at revision", revision, 0);
    section = Section.HEADER;
    leaseAt = 0;
    leaseRecordAt = 0;
  }

  /**
   * Does a step of work that makes the slices cheaper; they are the same without it.
   *
   * @return whether there is more of it, which should follow after a pause
   */
  public boolean prepare() {
    return firstChanges != null && firstChanges.step(STEPS_MAX);
  }

  /**
   * The next slice, whole records of at most {@code bytesMax} bytes together, or one record that is
   * larger; never empty. Null after the last, and when closed.
   */
  public Bytes next(int bytesMax) {
    if (section == Section.OVER) {
      return null;
    }
    this.bytesMax = bytesMax;
    slice.clear();
    hops = 0;
    steps = isPaused() ? 0 : steps;
    while (section != Section.OVER && writeSection()) {
      boolean isOver = section == Section.LEASES && !hasKeys;
      section = isOver ? Section.OVER : Section.values()[section.ordinal() + 1];
      if (section == Section.HISTORY) {
        release();
      }
    }
    Bytes bytes = slice.toBytes();
    if (section == Section.OVER) {
      close();
    }
    return bytes;
  }

  /** Whether the last slices took long: something else should be done before the next one. */
  public boolean isPaused() {
    return steps >= STEPS_MAX;
  }

  /** Whether the last slice was cut short for its time: others should have the thread now. */
  public boolean isCut() {
    return hops >= HOPS_MAX || isPaused();
  }

  /** Gives up what is not read. May be called more than once. */
  @Override
  public void close() {
    section = Section.OVER;
    chunk = null;
    release();
  }

  private void release() {
    if (holding) {
      holding = false;
      firstChanges = null;
      store.sweep().release(compactRevision);
    }
  }

  /** Writes as much as has room; whether that was the rest of the section. */
  private boolean writeSection() {
    return switch (section) {
      case HEADER -> writeHeader();
      case LEASES -> writeLeases();
      case ITEMS -> writeItems();
      case COMPACTED -> writeCompacted();
      case HISTORY -> writeHistory();
      case END -> writeEnd();
      case OVER -> false;
    };
  }

  private boolean writeHeader() {
    slice.u8(HEADER).varint(FORMAT).varint(revision).varint(compactRevision);
    slice.fixed64(hash).varint(leaseSequence).varint(leases.size());
    return true;
  }

  private boolean writeLeases() {
    for (; leaseAt < leases.size(); leaseAt++) {
      Lease lease = leases.get(leaseAt);
      Sessions.Answer[] answers = sessions.getOrDefault(lease.id(), Sessions.NONE);
      for (; leaseRecordAt <= answers.length; leaseRecordAt++) {
        Sessions.Answer answer = leaseRecordAt == 0 ? null : answers[leaseRecordAt - 1];
        if (!hasRoom(answer == null ? 0 : answer.result().length())) {
          return false;
        }
        if (answer == null) {
          writeLease(lease, answers.length);
        } else {
          slice.u8(ANSWER).varint(answer.sequence()).varint(answer.revision());
          slice.bytes(answer.result());
        }
      }
      leaseRecordAt = 0;
    }
    return true;
  }

  private void writeLease(Lease lease, int answers) {
    // A backup has no marks, because it may be restored at an older cluster version.
    if (lease.emptySeconds() != 0 && hasKeys) {
      slice.u8(MARK).varint(lease.emptySeconds());
    }
    if (lease.owner() != 0) {
      slice.u8(OWNER).varint(lease.owner());
    }
    if (lease.remainingSeconds() != lease.ttlSeconds()) {
      slice.u8(REMAINING).varint(lease.remainingSeconds());
    }
    slice.u8(answers == 0 ? LEASE : SESSION);
    slice.varint(lease.id()).varint(lease.ttlSeconds()).varint(lease.renewals());
    if (answers > 0) {
      slice.varint(answers);
    }
  }

  private boolean writeItems() {
    if (compactRevision == 0) {
      return true;
    }
    return store
        .tree()
        .visit(
            keyAt,
            null,
            newest -> {
              boolean pause = isCut() && slice.size() > 0;
              Version version = pause ? null : compacted(newest);
              if (pause || (version != null && !hasRoom(version))) {
                keyAt = newest.key;
                return false;
              }
              if (version != null) {
                writePut(ITEM, version);
                slice.varint(version.createRevision).varint(version.modRevision);
                slice.varint(version.version).varint(version.lease);
              }
              return true;
            });
  }

  /** The put of this key that was current at the compact revision, or null. */
  private Version compacted(Version newest) {
    boolean isChanged = newest.modRevision > compactRevision;
    Version version = isChanged && firstChanges != null ? firstChanges.orElse(newest) : newest;
    for (steps++; version != null && version.modRevision > compactRevision; steps++) {
      version = store.history().replaced(version);
      hops++;
    }
    return version == null || version.isDeletion() ? null : version;
  }

  private boolean writeCompacted() {
    for (; changeAt < chunk.size(compactRevision); changeAt++) {
      Chunk.Write write = chunk.read(compactRevision, changePosition);
      Version change = write.made();
      boolean gone = !change.isDeletion() && !isItem(change);
      if (!(gone ? hasRoom(change) : hasRoom(change.key.length()))) {
        return false;
      }
      if (gone) {
        writePut(COMPACTED_GONE, change);
        slice.varint(change.createRevision).varint(change.version).varint(change.lease);
      } else {
        slice.u8(change.isDeletion() ? COMPACTED_DELETE : COMPACTED_PUT).bytes(change.key);
      }
      changePosition = write.next();
    }
    toNextRevision();
    return true;
  }

  /** Not if the compact revision itself deleted it again: then only a watch can see it. */
  private boolean isItem(Version put) {
    Version item =
        store
            .history()
            .at(store.tree().locate(put.key), View.after(compactRevision), Effort.step());
    return item != null && item.modRevision == compactRevision; // No revision puts a key twice.
  }

  private boolean writeHistory() {
    while (changeRevision <= revision) {
      int size = chunk.size(changeRevision);
      for (; changeAt < size; changeAt++) {
        Chunk.Write write = chunk.read(changeRevision, changePosition);
        if (!hasRoom(write.made())) {
          return false;
        }
        writeChange(write.made(), changeAt == size - 1);
        steps++;
        changePosition = write.next();
      }
      toNextRevision();
    }
    return true;
  }

  private void writeChange(Version change, boolean last) {
    if (change.isDeletion()) {
      slice.u8(last ? DELETE_LAST : DELETE).bytes(change.key);
    } else {
      writePut(last ? PUT_LAST : PUT, change);
      slice.varint(change.lease);
    }
  }

  private void toNextRevision() {
    changeRevision++;
    changeAt = 0;
    changePosition = 0;
    while (changeRevision <= revision && !chunk.covers(changeRevision)) {
      chunk = chunk.next;
    }
  }

  private void writePut(int kind, Version put) {
    slice.u8(kind).bytes(put.key).varint(put.length).varint(put.place);
  }

  private boolean writeEnd() {
    if (!hasRoom(0)) {
      return false;
    }
    slice.u8(END).varint(keys).varint(versions);
    return true;
  }

  private boolean hasRoom(Version version) {
    return hasRoom(version.key.length());
  }

  private boolean hasRoom(long contentBytes) {
    return slice.size() == 0 || slice.size() + contentBytes + RECORD_BYTES_MAX <= bytesMax;
  }
}
