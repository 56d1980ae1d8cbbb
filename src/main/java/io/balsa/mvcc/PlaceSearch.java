package io.balsa.mvcc;

import io.balsa.data.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the puts whose values lie at given places. Key and revision of a put name its value on
 * every member; a place does so only on one.
 *
 * <p>It walks in small steps while commands and compactions go on, in the order of {@link
 * Relocation}, and reads no value. It must be stepped to its end. One thread only, that of the
 * store.
 */
public final class PlaceSearch {
  private static final int LOOK_UP_VERSIONS_MAX = 100_000;

  /** A put, and where its value lies in one store. */
  public record Put(Bytes key, long revision, long place, int length) {}

  private final Store store;
  private final long compactRevision;
  private final Set<Long> sought;
  private final List<Put> found = new ArrayList<>();
  private Bytes keyAt = Bytes.EMPTY; // The lowest key that is not yet done; null behind the last.
  private long lastRevision; // At which the keys were done.
  // The next change: its revision, how many of that are done, and its position.
  private long revision;
  private int changes;
  private long position;
  private int versionsLeft;

  /** Begins a search. */
  public PlaceSearch(Store store, Collection<Long> places) {
    this.store = store;
    this.sought = new HashSet<>(places);
    compactRevision = store.compactRevision();
    revision = compactRevision;
    store.sweep().hold(compactRevision);
  }

  /**
   * Looks at about {@code versionsMax} versions.
   *
   * @return whether there is more to do
   */
  public boolean step(int versionsMax) {
    versionsLeft = versionsMax;
    boolean isDone = (takeKeys() && takeHistory()) || sought.isEmpty();
    if (isDone) {
      store.sweep().release(compactRevision);
    }
    return !isDone;
  }

  /** The puts found so far. In the end, no version of the store has one of the other places. */
  public List<Put> found() {
    return found;
  }

  private boolean takeKeys() {
    if (keyAt != null && store.tree().visit(keyAt, null, this::visit)) {
      keyAt = null;
      lastRevision = store.revision();
    }
    return keyAt == null;
  }

  private boolean visit(Version newest) {
    if (versionsLeft <= 0) {
      keyAt = newest.key;
      return false;
    }
    Version version = newest;
    take(version);
    while (version != null && version.modRevision > store.revision()) { // An entry is under way.
      version = store.history().replaced(version);
      take(version);
    }
    return true;
  }

  private boolean takeHistory() {
    for (; revision <= lastRevision; revision++) {
      Chunk chunk = store.history().chunk(revision);
      for (; changes < chunk.size(revision); changes++) {
        if (versionsLeft <= 0) {
          return false;
        }
        Chunk.Write write = chunk.read(revision, position);
        position = write.next();
        take(revision == compactRevision ? write.made() : write.replaced());
      }
      changes = 0;
      position = 0;
    }
    return true;
  }

  private void take(Version version) {
    versionsLeft--;
    if (version != null && version.length > 0 && sought.remove(version.place)) {
      found.add(put(version));
    }
  }

  private static Put put(Version version) {
    return new Put(version.key, version.modRevision, version.place, version.length);
  }

  /**
   * Finds the puts of another member in this store, and leaves out the rest if that takes long.
   *
   * @return for each the place of its value here, or {@link Values#NOWHERE}
   */
  public static long[] placesIn(Store store, List<Put> puts) {
    LookUp lookUp = new LookUp(store);
    long[] places = new long[puts.size()];
    for (int i = 0; i < places.length && lookUp.versions < LOOK_UP_VERSIONS_MAX; i++) {
      places[i] = lookUp.place(puts.get(i));
    }
    return places;
  }

  private static final class LookUp {
    private final Store store;
    private long versions; // That were looked at.

    LookUp(Store store) {
      this.store = store;
    }

    long place(Put put) {
      if (put.revision() < 1 || put.revision() > store.revision()) {
        return Values.NOWHERE;
      }
      Version version = store.tree().locate(put.key());
      if (!is(version, put)) {
        version = put.revision() < store.compactRevision() ? compacted(version) : change(put);
      }
      return is(version, put) ? version.place : Values.NOWHERE;
    }

    private Version compacted(Version newest) {
      Version version = newest;
      for (; version != null && version.modRevision > store.compactRevision(); versions++) {
        version = store.history().replaced(version);
      }
      return version;
    }

    private Version change(Put put) {
      Chunk chunk = store.history().chunk(put.revision());
      long at = 0;
      for (int i = 0; i < chunk.size(put.revision()); i++, versions++) {
        Chunk.Write write = chunk.read(put.revision(), at);
        if (is(write.made(), put)) {
          return write.made();
        }
        at = write.next();
      }
      return null;
    }

    private static boolean is(Version version, Put put) {
      return version != null
          && version.modRevision == put.revision()
          && version.length > 0
          && version.length == put.length()
          && version.key.equals(put.key());
    }
  }
}
