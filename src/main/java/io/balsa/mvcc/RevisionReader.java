package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.View;

/**
 * All that a store has at one revision, present and past, in the order of revisions; read in steps
 * while commands and compactions go on, and as often as is wanted.
 *
 * <p>Without history, it reads the store as if it were compacted at that revision: the live keys,
 * and the deletions of the revision itself, which a watch from that revision must still report.
 *
 * <p>On the store's own thread. The caller calls {@link #prepare} until that has no more to do, and
 * then {@link #next}. Must be closed: it keeps what is compacted from being freed, and holds a copy
 * of the keys that were not changed since the compact revision.
 */
public final class RevisionReader implements AutoCloseable {
  private final Store store;
  private final boolean withHistory;
  private final long revision;
  private final long compactRevision;
  private final Chunk firstChunk;
  private ItemOrder items = new ItemOrder();
  private boolean isPrepared;
  private boolean isHolding = true;
  private Bytes keyAt = Bytes.EMPTY; // The lowest key that is not in the items yet.
  private int steps;

  // Where it reads: first the items, then the changes from the compact revision on.
  private boolean isAmongItems;
  private Chunk chunk;
  private long changeRevision;
  private int changeAt;
  private long changePosition;
  private long lastRevision;
  private long lastNumber;

  RevisionReader(Store store, boolean withHistory) {
    this.store = store;
    this.withHistory = withHistory;
    revision = store.revision();
    compactRevision = withHistory ? store.compactRevision() : revision;
    firstChunk = store.history().chunk(compactRevision);
    store.sweep().hold(compactRevision);
  }

  /** The store's revision that this is. */
  public long revision() {
    return revision;
  }

  /** The lowest revision that can be read, 0 before the first compaction. */
  public long compactRevision() {
    return compactRevision;
  }

  /** Looks at about so many versions; returns whether there is more to do. */
  public boolean prepare(int versionsMax) {
    if (isPrepared) {
      return false;
    }
    steps = 0;
    boolean isWhole =
        compactRevision == 0
            || store
                .tree()
                .visit(
                    keyAt,
                    null,
                    newest -> {
                      if (steps >= versionsMax) {
                        keyAt = newest.key;
                        return false;
                      }
                      add(newest);
                      return true;
                    });
    if (isWhole) {
      isPrepared = true;
      items.finish();
      restart();
    }
    return !isWhole;
  }

  /** The history has those that the compact revision itself changed. */
  private void add(Version newest) {
    Version version = newest;
    for (steps++; version != null && version.modRevision > compactRevision; steps++) {
      version = store.history().replaced(version);
    }
    if (version != null && !version.isDeletion() && version.modRevision < compactRevision) {
      items.add(version);
    }
  }

  /** Goes back to the first change. */
  public void restart() {
    items.restart();
    isAmongItems = true;
    chunk = firstChunk;
    changeRevision = compactRevision;
    changeAt = 0;
    changePosition = 0;
    lastRevision = 0;
  }

  /** The next change, null behind the last. */
  public StoredChange next() {
    Version version = isAmongItems ? items.next() : null;
    if (version == null) {
      isAmongItems = false;
      version = nextOfHistory();
    }
    if (version == null) {
      return null;
    }
    lastNumber = version.modRevision == lastRevision ? lastNumber + 1 : 0;
    lastRevision = version.modRevision;
    return StoredChange.of(version, lastNumber);
  }

  private Version nextOfHistory() {
    while (changeRevision <= revision) {
      if (changeAt < chunk.size(changeRevision)) {
        Chunk.Write write = chunk.read(changeRevision, changePosition);
        changeAt++;
        changePosition = write.next();
        if (withHistory || !isDeletedAgain(write.made())) {
          return write.made();
        }
        continue;
      }
      changeRevision++;
      changeAt = 0;
      changePosition = 0;
      while (changeRevision <= revision && !chunk.covers(changeRevision)) {
        chunk = chunk.next;
      }
    }
    return null;
  }

  /** Whether a change of the last revision is a put that its own transaction deleted again. */
  private boolean isDeletedAgain(Version change) {
    return !change.isDeletion()
        && store.history().at(store.tree().locate(change.key), View.after(revision), Effort.step())
            == null;
  }

  /** Gives everything up. May be called more than once. */
  @Override
  public void close() {
    isPrepared = true;
    items = new ItemOrder();
    release();
  }

  private void release() {
    if (isHolding) {
      isHolding = false;
      store.sweep().release(compactRevision);
    }
  }
}
