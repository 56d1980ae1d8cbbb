package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.View;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the puts whose values lie at given places. Key and revision of a put name its value on
 * every member; a place does so only on one.
 *
 * <p>It walks in small steps while commands and compactions go on, and reads no value. One thread
 * only, that of the store.
 */
public final class PlaceSearch {
  private static final int LOOK_UP_VERSIONS_MAX = 100_000;

  /** A put, and where its value lies in one store. */
  public record Put(Bytes key, long revision, long place, int length) {}

  private final VersionWalk walk;
  private final Set<Long> sought;
  private final List<Put> found = new ArrayList<>();

  /** Begins a search. */
  public PlaceSearch(Store store, Collection<Long> places) {
    this.walk = new VersionWalk(store);
    this.sought = new HashSet<>(places);
  }

  /**
   * Looks at about {@code versionsMax} versions.
   *
   * @return whether there is more to do
   */
  public boolean step(int versionsMax) {
    return !walk.step(new Step(versionsMax)) && !sought.isEmpty();
  }

  /** The puts found so far. In the end, no version of the store has one of the other places. */
  public List<Put> found() {
    return found;
  }

  private final class Step implements VersionWalk.Visitor {
    private int versionsLeft;

    Step(int versionsMax) {
      versionsLeft = versionsMax;
    }

    @Override
    public boolean isOver() {
      return versionsLeft <= 0;
    }

    @Override
    public void take(Version version, Version newer, boolean isChange) {
      versionsLeft--;
      if (version != null && version.length > 0 && sought.remove(version.place)) {
        found.add(new Put(version.key, version.modRevision, version.place, version.length));
      }
    }
  }

  /**
   * Finds the puts of another member in this store, and leaves out the rest if that takes long.
   *
   * @return for each the place of its value here, or {@link Values#NOWHERE}
   */
  public static long[] placesIn(Store store, List<Put> puts) {
    Effort effort = new Effort(LOOK_UP_VERSIONS_MAX);
    long[] places = new long[puts.size()];
    for (int i = 0; i < places.length && !effort.isSpent(); i++) {
      Version version = lookUp(store, puts.get(i), effort);
      places[i] = is(version, puts.get(i)) ? version.place : Values.NOWHERE;
    }
    return places;
  }

  private static Version lookUp(Store store, Put put, Effort effort) {
    if (put.revision() < 1 || put.revision() > store.revision()) {
      return null;
    }
    View view = View.after(Math.max(put.revision(), store.compactRevision()));
    Version version = store.history().at(store.tree().locate(put.key()), view, effort);
    if (is(version, put) || put.revision() < store.compactRevision()) {
      return version;
    }
    // Its own transaction may have deleted it again.
    Chunk chunk = store.history().chunk(put.revision());
    long at = 0;
    for (int i = 0; i < chunk.size(put.revision()) && !effort.isSpent(); i++) {
      Chunk.Write write = chunk.read(put.revision(), at);
      if (is(write.made(), put)) {
        return write.made();
      }
      effort.spend(0);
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
