package io.balsa.mvcc;

import io.balsa.data.Bytes;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.TreeSet;

/**
 * Leads from a key to its changes near a revision, so that a read of the past need not follow the
 * key back from version to version. One overwrite in {@value #SPACING} is listed, picked by a hash
 * of its position: a search takes a logarithm of their number, and about so many hops after that.
 */
final class Shortcuts {
  private static final int SPACING = 32;
  private static final int SHORTCUT_BYTES = 84; // With its nodes in both collections.
  private static final long MIXER = 0x9E3779B97F4A7C15L;

  /** A change of a key with this hash. */
  record Shortcut(long keyHash, long revision, long change) {}

  private final TreeSet<Shortcut> byKey =
      new TreeSet<>(
          Comparator.comparingLong(Shortcut::keyHash)
              .thenComparingLong(Shortcut::revision)
              .thenComparingLong(Shortcut::change));
  private final ArrayDeque<Shortcut> byRevision = new ArrayDeque<>();

  /** Takes note of a version that has replaced another. */
  void add(Version made) {
    long mixed = (made.modRevision + (made.change << 20)) * MIXER;
    if (((mixed ^ mixed >>> 32) * MIXER >>> 32) % SPACING == 0) {
      Shortcut shortcut = new Shortcut(hash(made.key), made.modRevision, made.change);
      byKey.add(shortcut);
      byRevision.add(shortcut);
    }
  }

  /** The first listed change above {@code revision} that may be of this key, or null. */
  Shortcut above(Bytes key, long revision) {
    long keyHash = hash(key);
    Shortcut found = byKey.ceiling(new Shortcut(keyHash, revision + 1, Long.MIN_VALUE));
    return found != null && found.keyHash == keyHash ? found : null;
  }

  /** Forgets up to {@code max} of those below {@code revision}; returns whether more are left. */
  boolean forget(long revision, int max) {
    for (int i = 0; !byRevision.isEmpty() && byRevision.element().revision < revision; i++) {
      if (i == max) {
        return true;
      }
      byKey.remove(byRevision.remove());
    }
    return false;
  }

  long heapBytes() {
    return (long) byRevision.size() * SHORTCUT_BYTES;
  }

  private static long hash(Bytes key) {
    return new StateHash().add(key).value();
  }
}
