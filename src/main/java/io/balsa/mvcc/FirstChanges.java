package io.balsa.mvcc;

import io.balsa.data.Bytes;

/**
 * Where most keys were changed first after the compact revision. To read the history once in order
 * costs far less than to follow each key back from version to version. The owner must keep the
 * history from being swept.
 */
final class FirstChanges {
  private static final int SLOTS_PER_KEY = 4;
  private static final int SLOTS_MAX = 500_000;
  private static final int POSITION_BITS = 16;
  private static final int MIXER = 0x9e3779b9;

  private final History history;
  private final long compactRevision;
  private final long lastRevision;
  // By the hash of the key: the revision, counted from the compact one, and the position; 0 for
  // none. Of two keys with one slot, the one that was changed earlier is known.
  private final long[] slots;
  private long revision; // The next to be read.

  FirstChanges(Store store) {
    history = store.history();
    compactRevision = store.compactRevision();
    lastRevision = store.revision();
    slots = new long[(int) Math.min(SLOTS_MAX, 1 + SLOTS_PER_KEY * store.keys())];
    revision = compactRevision + 1;
  }

  /** Whether keys have so many versions on average that this saves time. */
  static boolean paysOff(Store store) {
    return store.compactRevision() > 0 && store.history().held().versions > store.keys();
  }

  /** Reads about so many changes; whether there are more. */
  boolean step(int changesMax) {
    Chunk chunk = history.chunk(revision);
    for (int done = 0; revision <= lastRevision && done < changesMax; revision++) {
      chunk = chunk.covers(revision) ? chunk : chunk.next;
      long position = 0;
      for (int i = 0; i < chunk.size(revision) && position >> POSITION_BITS == 0; i++) {
        Chunk.Write write = chunk.read(revision, position);
        if (write.replaced() == null || write.replaced().modRevision <= compactRevision) {
          keep(write.made().key, position);
        }
        position = write.next();
        done++;
      }
    }
    return revision <= lastRevision;
  }

  private void keep(Bytes key, long position) {
    int slot = slot(key);
    if (slots[slot] == 0) {
      slots[slot] = (revision - compactRevision) << POSITION_BITS | position;
    }
  }

  /** The version that the first change of this key made if it is known, else {@code newest}. */
  Version orElse(Version newest) {
    long found = slots[slot(newest.key)];
    if (found == 0) {
      return newest;
    }
    long at = compactRevision + (found >>> POSITION_BITS);
    Version first = history.chunk(at).read(at, found & ((1 << POSITION_BITS) - 1)).made();
    return first.key.equals(newest.key) ? first : newest;
  }

  private int slot(Bytes key) {
    return (int) (Integer.toUnsignedLong(key.hashCode() * MIXER) * slots.length >>> Integer.SIZE);
  }
}
