package io.balsa.mvcc;

import io.balsa.data.Bytes;
import java.util.Optional;

/**
 * A hash over every version of every key from the compact revision up to another, as they could be
 * read: equal on all members for the same two revisions, whatever each of them has swept or how it
 * came to its state.
 *
 * <p>On the store's own thread. Until it is finished or closed, it keeps from being freed what only
 * it still needs.
 */
public final class StoreHash implements AutoCloseable {
  private static final int UNIT_BYTES = 1024; // Of key and value count as one more version.

  private final Store store;
  private final long revision;
  private final long compactRevision;
  private final StateHash hash = new StateHash();
  private Bytes keyAt = Bytes.EMPTY; // The lowest key that is not yet begun.
  private Version last; // That was added of the key under way; null if there is none before it.
  private int budget;
  private boolean holding = true;
  private boolean waiting;

  StoreHash(Store store, long revision) {
    this.store = store;
    this.revision = revision;
    this.compactRevision = store.compactRevision();
    store.sweep().hold(compactRevision);
  }

  /** The highest revision that counts. */
  public long revision() {
    return revision;
  }

  /** What the store was compacted to when this was begun. */
  public long compactRevision() {
    return compactRevision;
  }

  /**
   * Looks at no more than {@code versionsMax} versions. Where values are missing, nothing is done:
   * take the step again when they are at hand.
   *
   * @return whether there is more to do
   */
  public boolean step(int versionsMax) {
    budget = versionsMax;
    waiting = false;
    long hashBefore = hash.value();
    Bytes keyBefore = keyAt;
    Version lastBefore = last;
    boolean done = addOlder() && store.tree().visit(keyAt, null, this::visit);

    if (waiting) {
      hash.restore(hashBefore);
      keyAt = keyBefore;
      last = lastBefore;
      return true;
    }
    if (done) {
      close();
    }
    return !done;
  }

  /** Whether the last step has found values missing. */
  public boolean isWaiting() {
    return waiting;
  }

  /** The hash, once there is no more to do. */
  public int value() {
    return Long.hashCode(hash.value());
  }

  /** Gives up. May be called more than once. */
  @Override
  public void close() {
    if (holding) {
      holding = false;
      store.sweep().release(compactRevision);
    }
  }

  private boolean visit(Version newest) {
    if (budget == 0) {
      keyAt = newest.key;
      return false;
    }
    add(newest);
    boolean whole = addOlder();
    if (!whole) {
      keyAt = behind(newest.key);
    }
    return whole;
  }

  /** Adds what is left of the key under way; whether that was all of it. */
  private boolean addOlder() {
    while (last != null && budget > 0) {
      Version older = store.history().replaced(last);
      last = null;
      if (older != null) {
        add(older);
      }
    }
    return last == null;
  }

  private void add(Version version) {
    budget =
        Math.max(0, budget - 1 - (version.key.length() + Math.max(0, version.length)) / UNIT_BYTES);
    boolean oldest = version.modRevision <= compactRevision;
    // What was gone at the compact revision is swept sooner on one member than on another.
    if (version.modRevision <= revision && !(oldest && version.isDeletion())) {
      mix(version);
    }
    last = oldest ? null : version;
  }

  private void mix(Version version) {
    hash.add(version.key).add(version.modRevision);
    if (!version.isDeletion()) {
      hash.add(version.createRevision).add(version.version).add(version.lease);
      Optional<Bytes> value = store.items().value(version);
      value.ifPresent(hash::add);
      waiting |= value.isEmpty();
    }
  }

  private static Bytes behind(Bytes key) {
    return key.append(0);
  }
}
