package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.data.Checks;
import io.balsa.mvcc.command.Change;
import io.balsa.mvcc.command.KeyValue;
import java.util.Optional;

/**
 * Reads what the store's revisions changed, one revision after the other, up to its newest.
 *
 * <p>A reader keeps the history from its place on in memory, also what was compacted since: do not
 * keep one that is not read on. Used on the store's own thread, between commands.
 */
public final class ChangeReader {
  private final Store store;
  private Chunk chunk;

  private long revision;
  private boolean
      knowsPrevious; // The revision was above the compact revision when the reader came to it.
  // The change that was looked at last, and which of its revision that is; null for none.
  private Chunk.Write write;
  private int writeAt;

  ChangeReader(Store store, Chunk chunk, long revision) {
    this.store = store;
    this.chunk = chunk;
    this.revision = revision;
  }

  /** The revision that the reader is at; before the first {@link #next} the one below its first. */
  public long revision() {
    return revision;
  }

  /** Whether the store has a newer revision than the one the reader is at. */
  public boolean hasNext() {
    return revision < store.revision();
  }

  /** Goes to the next revision, which must exist. */
  public void next() {
    Checks.invariant(hasNext(), "no revision to read", revision, store.revision());
    revision = chunk.after(revision);
    knowsPrevious = revision > store.compactRevision();
    write = null;
    while (!chunk.covers(revision)) {
      chunk = chunk.next;
    }
  }

  /** Skips forward to a revision. The reader must be above the compact revision. */
  public void skipTo(long later) {
    Checks.invariant(
        later >= revision && later <= store.revision(), "no revision to skip to", later, revision);
    revision = later;
    write = null;
    chunk = chunk.covers(later) ? chunk : store.history().chunk(later);
  }

  /** Another reader at the same revision. */
  public ChangeReader copy() {
    ChangeReader copy = new ChangeReader(store, chunk, revision);
    copy.knowsPrevious = knowsPrevious;
    return copy;
  }

  /** Where a change is, for {@link #seek}. */
  public long address(int position) {
    return write(position).made().change;
  }

  /**
   * Goes to a change in constant time. Without this only the next change is reached so quickly.
   *
   * @param position the number that the change gets, from which the following changes count on. It
   *     may be lower than the change's own if the caller knows the address at which to stop
   * @param address as a reader of the same store and revision has told it
   */
  public void seek(int position, long address) {
    if (write == null || writeAt != position) {
      write = chunk.read(revision, address);
      writeAt = position;
    }
  }

  /** How many changes the revision made: 1 or more, or 0 if the store was raised to it. */
  public int size() {
    return chunk.size(revision);
  }

  /** The key of a change, counted from 0 in the order in which they were made. */
  public Bytes key(int position) {
    return write(position).made().key;
  }

  /** The length of the value that a change has put, 0 of a deletion. */
  public int valueBytes(int position) {
    return Math.max(0, write(position).made().length);
  }

  /**
   * The length of the value before a change; -1 if there is no previous item or it is not known.
   */
  public int previousBytes(int position) {
    Version before = previous(write(position));
    return before == null ? -1 : before.length;
  }

  /** As {@link #load}, with empty values. */
  public Change withoutValues(int position, boolean previous) {
    Chunk.Write found = write(position);
    Version made = found.made();
    Version before = previous ? previous(found) : null;
    return new Change(
        made.isDeletion(),
        made.isDeletion() ? deleted(made) : Items.itemWithoutValue(made),
        before == null ? null : Items.itemWithoutValue(before));
  }

  private static KeyValue deleted(Version deletion) {
    return new KeyValue(deletion.key, Bytes.EMPTY, 0, deletion.modRevision, 0, 0);
  }

  /**
   * A change; empty while one of its values is being fetched.
   *
   * @param previous whether it shall hold the item before; as in etcd, only if the revision was
   *     above the compact revision when the reader came to it
   * @throws CorruptValueException if one of its values cannot be had
   */
  public Optional<Change> load(int position, boolean previous) {
    Chunk.Write found = write(position);
    Version made = found.made();
    Version before = previous ? previous(found) : null;
    Optional<KeyValue> item =
        made.isDeletion() ? Optional.of(deleted(made)) : store.items().load(made);
    if (before == null) {
      return item.map(now -> new Change(made.isDeletion(), now, null));
    }
    // Also where the item is missing, so that both are fetched together.
    Optional<KeyValue> itemBefore = store.items().load(before);
    return item.flatMap(now -> itemBefore.map(old -> new Change(made.isDeletion(), now, old)));
  }

  /** As {@link #load}, for a store that has all its values in memory. */
  public Change change(int position, boolean previous) {
    return load(position, previous).orElseThrow();
  }

  /**
   * What was there before the revision, null for nothing. Only this is told to watchers, as in
   * etcd, where a transaction writes the key more than once; of the first put of a life nothing is
   * told.
   */
  private Version previous(Chunk.Write of) {
    if (!knowsPrevious || of.made().createRevision == revision) {
      return null;
    }
    Version found = of.replaced();
    while (found != null && found.modRevision == revision) {
      found = chunk.replaced(found);
    }
    return found == null || found.isDeletion() ? null : found;
  }

  /** They are packed, and read one after the other. */
  private Chunk.Write write(int position) {
    if (write == null || position < writeAt) {
      write = chunk.read(revision, 0);
      writeAt = 0;
    }
    for (; writeAt < position; writeAt++) {
      write = chunk.read(revision, write.next());
    }
    return write;
  }
}
