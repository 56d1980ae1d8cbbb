package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.View;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reads a store as it was when the reader was created, for code that runs beside the store's
 * thread. If a value is missing, that code waits while the store's thread has the reader {@link
 * #load} it. The reader keeps every value that it has returned.
 *
 * <p>It keeps its history from being freed until it is closed.
 */
public final class PinnedReader implements AutoCloseable {
  private static final long AHEAD_BYTES = 512 << 10;

  /** A key and what the index knows of it. */
  public record Found(Bytes key, int valueLength, long modRevision) {}

  private final Store store;
  private final long revision;
  private final long compactRevision;
  private final Map<Bytes, Bytes> values = new TreeMap<>();
  private final Set<Bytes> missing = new TreeSet<>();
  private boolean isClosed;

  public PinnedReader(Store store) {
    this.store = store;
    this.revision = store.revision();
    this.compactRevision = store.compactRevision();
    store.sweep().hold(compactRevision);
  }

  public long revision() {
    return revision;
  }

  /** Whether it keeps history that was compacted since its creation. */
  public boolean isCompacted() {
    return !isClosed && store.compactRevision() > compactRevision;
  }

  /** The first keys of a range in a store as it is now. */
  public static List<Found> first(Store store, KeyRange keys, int limit) {
    Search search = new Search(store, store.revision(), keys, limit);
    search.step(new Effort(Long.MAX_VALUE));
    return search.found();
  }

  /**
   * Counts the keys of a range from the totals in the index, in logarithmic time. It takes one step
   * at most, so it may count too few while a write that is applied in steps changes the range.
   */
  public static long count(Store store, KeyRange keys) {
    KeyWalk walk = new KeyWalk(store, keys, View.after(store.revision()));
    walk.pass(Effort.step());
    return walk.count();
  }

  /** Begins to look for the first keys of a range, at most {@code limit}, which is 1 or more. */
  public Search search(KeyRange keys, int limit) {
    return new Search(store, revision, keys, limit);
  }

  /** A walk through the index; it reads no values. */
  public static final class Search {
    private final KeyWalk walk;
    private final int limit;
    private final List<Found> found = new ArrayList<>(1);

    private Search(Store store, long revision, KeyRange keys, int limit) {
      this.walk = new KeyWalk(store, keys, View.after(revision));
      this.limit = limit;
    }

    /** Goes on; returns whether it is finished. */
    public boolean step(Effort effort) {
      walk.visit(
          effort,
          version -> {
            found.add(new Found(version.key, version.length, version.modRevision));
            return found.size() < limit;
          });
      return walk.isAtEnd() || found.size() == limit;
    }

    public List<Found> found() {
      return found;
    }
  }

  public boolean contains(Bytes key) {
    return version(key) != null;
  }

  /** The value of a key that exists; null if it must be loaded first. */
  public Bytes value(Bytes key) {
    Bytes value = values.get(key);
    try {
      value = value == null ? read(key, version(key)) : value;
    } catch (CorruptValueException e) {
      value = null; // Thrown again by load, whose caller knows what to do.
    }
    if (value == null) {
      missing.add(key);
    }
    return value;
  }

  /** Has the value of a key that exists loaded with the missing ones. */
  public void want(Bytes key) {
    if (!values.containsKey(key)) {
      missing.add(key);
    }
  }

  /**
   * Takes the missing values that are at hand, and notes the next ones for a fetch.
   *
   * @return whether none is missing any more
   * @throws CorruptValueException if a value cannot be had
   */
  public boolean load() {
    long fetchedBytes = 0;
    for (Iterator<Bytes> keys = missing.iterator();
        keys.hasNext() && fetchedBytes < AHEAD_BYTES; ) {
      Bytes key = keys.next();
      Version version = version(key);
      if (read(key, version) == null) {
        fetchedBytes += ValueQueue.heapBytes(version) + version.length;
      } else {
        keys.remove();
      }
    }
    return missing.isEmpty();
  }

  /** Looked up anew each time, because values move between segments. */
  private Version version(Bytes key) {
    return store.history().at(store.tree().locate(key), View.after(revision), Effort.step());
  }

  private Bytes read(Bytes key, Version version) {
    Bytes value = store.items().value(version).orElse(null);
    if (value != null) {
      values.put(key, value);
    }
    return value;
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      store.sweep().release(compactRevision);
    }
  }
}
