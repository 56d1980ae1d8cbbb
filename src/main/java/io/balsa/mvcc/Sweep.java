package io.balsa.mvcc;

import java.util.TreeMap;

/**
 * Gives back the memory of what is compacted, bit by bit. It follows the history, not the keys: so
 * the work is in proportion to what was written, however many keys there are.
 */
final class Sweep {
  private final KeyTree tree;
  private final History history;
  // How many readers began at each compact revision: what those still read must not go.
  private final TreeMap<Long, Integer> floors = new TreeMap<>();
  // Swept are all changes below this revision, and of its own so many, up to this position.
  private long revision;
  private int changes;
  private long position;

  Sweep(KeyTree tree, History history, long compactRevision) {
    this.tree = tree;
    this.history = history;
    revision = compactRevision;
  }

  /** Keeps what can be read at {@code floor} until it is released. It must not be compacted. */
  void hold(long floor) {
    floors.merge(floor, 1, Integer::sum);
  }

  void release(long floor) {
    floors.computeIfPresent(floor, (any, readers) -> readers == 1 ? null : readers - 1);
  }

  /** Looks at no more than {@code versionsMax} versions; whether there is more to do. */
  boolean step(long compactRevision, int versionsMax) {
    long target = floors.isEmpty() ? compactRevision : Math.min(compactRevision, floors.firstKey());
    int budget = versionsMax;
    while (revision < target && budget > 0) {
      budget -= sweep(history.chunk(revision), budget);
    }
    return history.forget(revision, versionsMax) || revision < target;
  }

  /** Goes on with the revision, through so many changes at most; how many it were. */
  private int sweep(Chunk chunk, int changesMax) {
    if (!chunk.isDeleting() && changes == 0) {
      revision = chunk.after(revision); // All that it has left goes with the history.
      return 1;
    }
    int left = chunk.size(revision) - changes;
    int swept = Math.min(left, changesMax);
    for (int i = 0; i < swept; i++) {
      Chunk.Write write = chunk.read(revision, position);
      position = write.next();
      forget(write.made());
    }
    if (swept == left) {
      revision = chunk.after(revision);
      changes = 0;
      position = 0;
    } else {
      changes += swept;
    }
    return swept;
  }

  private void forget(Version made) {
    if (made.isDeletion()) {
      Version newest = tree.locate(made.key);
      // The key may have been written anew; then a later deletion goes with its own change.
      if (newest != null && newest.isDeletion() && newest.modRevision == made.modRevision) {
        tree.remove();
      }
    }
  }
}
