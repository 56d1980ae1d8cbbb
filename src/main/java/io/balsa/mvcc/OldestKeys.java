package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.View;
import java.util.TreeSet;

/**
 * The oldest keys of a range by create revision, as many as fit a number of bytes. Keys that are
 * created later are younger than all of them, so one pass over a queue serves many departures.
 *
 * <p>Not to be used while the store {@link Store#isChanging}.
 */
public final class OldestKeys {
  private static final int KEY_BYTES = 112; // Beside its own.

  /** A key from its creation to its deletion. */
  public record Key(Bytes name, long createRevision) implements Comparable<Key> {
    /** Orders keys as in a queue: by age, and by name if one transaction has created both. */
    @Override
    public int compareTo(Key other) {
      return compareTo(other.createRevision, other.name);
    }

    int compareTo(long otherCreateRevision, Bytes otherName) {
      int order = Long.compare(createRevision, otherCreateRevision);
      return order != 0 ? order : name.compareTo(otherName);
    }

    /** Whether it has not been deleted since. */
    public boolean existsIn(Store store) {
      Version newest = store.tree().locate(name);
      return newest != null && !newest.isDeletion() && newest.createRevision == createRevision;
    }
  }

  private final Store store;
  private final KeyWalk walk;
  private final long bytesMax;
  private final TreeSet<Key> keys = new TreeSet<>();
  private long createRevisionMax; // Of a younger key, an older one may have been missed.
  private long bytes;

  /** Keeps at least one key, whatever {@code bytesMax} is. */
  public OldestKeys(Store store, KeyRange range, long bytesMax) {
    this.store = store;
    this.walk = new KeyWalk(store, range, View.NEWEST);
    this.bytesMax = bytesMax;
    this.createRevisionMax = store.revision();
  }

  /** Goes on with the pass; returns whether it is complete. The store may change between steps. */
  public boolean read(Effort effort) {
    walk.visit(effort, this::consider);
    return walk.isAtEnd();
  }

  private boolean consider(Version version) {
    if (version.createRevision <= createRevisionMax) {
      keys.add(new Key(version.key, version.createRevision));
      bytes += KEY_BYTES + version.key.length();
      while (bytes > bytesMax && keys.size() > 1) {
        createRevisionMax = drop(keys.last()).createRevision();
      }
    }
    return true;
  }

  private Key drop(Key key) {
    keys.remove(key);
    bytes -= KEY_BYTES + key.name().length();
    return key;
  }

  /** The oldest key of the range now, once it is read; null if that takes another pass. */
  public Key first(Effort effort) {
    while (!keys.isEmpty() && !keys.first().existsIn(store)) {
      effort.spend(drop(keys.first()).name().length());
    }
    return keys.isEmpty() ? null : keys.first();
  }

  /** The heap that its keys take. */
  public long bytes() {
    return bytes;
  }
}
