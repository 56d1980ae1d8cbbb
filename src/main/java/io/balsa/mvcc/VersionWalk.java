package io.balsa.mvcc;

import io.balsa.data.Bytes;

/**
 * Walks along every version that can be read or watched, in steps while commands and compactions go
 * on. It holds up no compaction: what is compacted before the walk comes to it is left out.
 *
 * <p>It reads memory in order: the newest version of each key, then the version that each change
 * has replaced, from the compact revision to the one at which the keys were done. Last come the
 * changes of the compact revision itself: a put that its own transaction deleted again is found
 * only there.
 */
final class VersionWalk {
  /** Takes the versions of one step; some come twice. */
  interface Visitor {
    /** Whether the step must end. */
    boolean isOver();

    /**
     * Takes one.
     *
     * @param version null for a change that replaced none
     * @param newer the version that replaced it, null for none
     * @param isChange whether it is a change of the compact revision, and may be no key's version
     */
    void take(Version version, Version newer, boolean isChange);
  }

  /** A point to come back to. */
  record Mark(Bytes keyAt, long revision, int changes, long position) {}

  private final Store store;

  private long compactRevision; // As of the last step.
  private Bytes keyAt = Bytes.EMPTY; // The lowest key that is not yet done; null behind the last.
  private long lastRevision; // At which the keys were done.

  // The next change: its revision, how many of that are done, and its position.
  private long revision = 1;
  private int changes;
  private long position;

  VersionWalk(Store store) {
    this.store = store;
  }

  /** Returns whether the walk is at its end. */
  boolean step(Visitor visitor) {
    followCompaction();
    return takeKeys(visitor) && takeHistory(visitor) && takeChanges(compactRevision, visitor);
  }

  /** Begins anew in a revision that is compacted, or among the changes of a compact revision. */
  private void followCompaction() {
    if (compactRevision != store.compactRevision()) {
      compactRevision = store.compactRevision();
      if (revision <= compactRevision || revision > lastRevision) {
        revision = Math.max(revision, compactRevision + 1);
        changes = 0;
        position = 0;
      }
    }
  }

  Mark mark() {
    followCompaction();
    return new Mark(keyAt, revision, changes, position);
  }

  void rewind(Mark mark) {
    keyAt = mark.keyAt;
    revision = mark.revision;
    changes = mark.changes;
    position = mark.position;
  }

  private boolean takeKeys(Visitor visitor) {
    if (keyAt != null && store.tree().visit(keyAt, null, newest -> takeKey(newest, visitor))) {
      keyAt = null;
      lastRevision = store.revision();
    }
    return keyAt == null;
  }

  private boolean takeKey(Version newest, Visitor visitor) {
    if (visitor.isOver()) {
      keyAt = newest.key;
      return false;
    }
    visitor.take(newest, null, false);
    Version newer = newest;
    while (newer != null && newer.modRevision > store.revision()) { // An entry is under way.
      Version replaced = store.history().replaced(newer);
      visitor.take(replaced, newer, false);
      newer = replaced;
    }
    return true;
  }

  private boolean takeHistory(Visitor visitor) {
    while (revision <= lastRevision && takeChanges(revision, visitor)) {
      revision++;
      changes = 0;
      position = 0;
    }
    return revision > lastRevision;
  }

  /** Takes what is left of a revision; whether that was all of it. */
  private boolean takeChanges(long at, Visitor visitor) {
    Chunk chunk = store.history().chunk(at);
    for (; changes < chunk.size(at) && !visitor.isOver(); changes++) {
      Chunk.Write write = chunk.read(at, position);
      position = write.next();
      if (at == compactRevision) {
        visitor.take(write.made(), null, true);
      } else {
        visitor.take(write.replaced(), write.made(), false);
      }
    }
    return changes == chunk.size(at);
  }
}
