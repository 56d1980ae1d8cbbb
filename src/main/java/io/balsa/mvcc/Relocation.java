package io.balsa.mvcc;

import io.balsa.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A walk along every value that can be read or watched, which says where they lie and moves some of
 * them. It goes in small steps while commands and compactions go on.
 *
 * <p>What the walk has not come by in the end is dead: nobody who begins to read after the walk
 * finds it. That holds for all values that were there when the walk began. Whoever began to read
 * earlier may still find some: a snapshot, a hash, a watch that is behind.
 *
 * <p>The walk reads memory in order. It takes the newest version of each key, then the version that
 * each change has replaced, from the compact revision to the one at which the keys were done. Last
 * come the changes of the compact revision itself: a put that its own transaction deleted again is
 * found only there. One thread only, that of the store.
 */
public final class Relocation {
  /** Where values lie, as the caller knows it. */
  public interface Places {
    /** Whether the value at this place must be moved. */
    boolean mustLeave(long place);

    /** The walk came by a value, which lies here from now on. Of some it may say so twice. */
    void found(long place, int length);
  }

  /**
   * A version that the walk came by.
   *
   * @param newer the version that replaced it, null for none
   * @param value null where it stays
   * @param isChange whether it was found as a change, and may be no key's
   */
  private record Found(Version version, Version newer, Bytes value, boolean isChange) {}

  private final Store store;
  private final Places places;
  private final long compactRevision;
  private Bytes keyAt = Bytes.EMPTY; // The lowest key that is not yet done; null behind the last.
  private long lastRevision; // At which the keys were done.
  // The next change: its revision, how many of that are done, and its position.
  private long revision;
  private int changes;
  private long position;
  private boolean waiting;

  // Of the step under way.
  private final List<Found> alive = new ArrayList<>();
  private int versionsLeft;
  private long bytesLeft;

  /** Begins a walk. */
  public Relocation(Store store, Places places) {
    this.store = store;
    this.places = places;
    compactRevision = store.compactRevision();
    revision = compactRevision + 1;
    store.sweep().hold(compactRevision); // Until the end of the walk, which needs the history.
  }

  /**
   * Looks at no more than {@code versionsMax} versions, and ends with the value with which {@code
   * bytesMax} are moved. Where values are missing, nothing is done: take the step again when they
   * are at hand.
   *
   * @return whether there is more to do
   */
  public boolean step(int versionsMax, long bytesMax) {
    Bytes keyBefore = keyAt;
    long revisionBefore = revision;
    long positionBefore = position;
    int changesBefore = changes;
    versionsLeft = versionsMax;
    bytesLeft = bytesMax;
    waiting = false;
    boolean isDone = takeKeys() && takeHistory() && takeChanges(compactRevision);

    if (waiting) {
      keyAt = keyBefore;
      revision = revisionBefore;
      position = positionBefore;
      changes = changesBefore;
    } else {
      alive.forEach(this::settle);
    }
    alive.clear();
    if (isDone && !waiting) {
      store.sweep().release(compactRevision);
    }
    return waiting || !isDone;
  }

  /** Whether the last step has found values missing. */
  public boolean isWaiting() {
    return waiting;
  }

  private void settle(Found found) {
    Version version = found.version();
    long place = version.place;
    if (found.value() != null) {
      place = store.items().add(found.value());
      if (found.isChange()) {
        store.history().chunk(compactRevision).setPlace(version, place);
      } else {
        store.setPlace(version, found.newer(), place);
      }
    }
    places.found(place, version.length);
  }

  private boolean isOver() {
    return versionsLeft <= 0 || bytesLeft <= 0;
  }

  private boolean takeKeys() {
    if (keyAt != null && store.tree().visit(keyAt, null, this::visit)) {
      keyAt = null;
      lastRevision = store.revision();
    }
    return keyAt == null;
  }

  private boolean visit(Version newest) {
    if (isOver()) {
      keyAt = newest.key;
      return false;
    }
    take(newest, null, false);
    return true;
  }

  private boolean takeHistory() {
    while (revision <= lastRevision && takeChanges(revision)) {
      revision++;
      changes = 0;
      position = 0;
    }
    return revision > lastRevision;
  }

  /** Takes what is left of a revision; whether that was all of it. */
  private boolean takeChanges(long at) {
    Chunk chunk = store.history().chunk(at);
    for (; changes < chunk.size(at) && !isOver(); changes++) {
      Chunk.Write write = chunk.read(at, position);
      position = write.next();
      if (at == compactRevision) {
        take(write.made(), null, true);
      } else {
        take(write.replaced(), write.made(), false);
      }
    }
    return changes == chunk.size(at);
  }

  private void take(Version version, Version newer, boolean isChange) {
    versionsLeft--;
    if (version != null && version.length > 0) {
      boolean leaves = places.mustLeave(version.place);
      bytesLeft -= leaves ? version.length : 0;
      alive.add(new Found(version, newer, leaves ? valueToMove(version) : null, isChange));
    }
  }

  /** Null if it is missing, or corrupt: that stays where it is, and keeps its segment. */
  private Bytes valueToMove(Version version) {
    try {
      Optional<Bytes> value = store.items().value(version);
      waiting |= value.isEmpty();
      return value.orElse(null);
    } catch (CorruptValueException e) {
      return null;
    }
  }
}
