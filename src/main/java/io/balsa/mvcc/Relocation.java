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
 * <p>One thread only, that of the store.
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
  private final VersionWalk walk;
  private boolean waiting;

  /** Begins a walk. */
  public Relocation(Store store, Places places) {
    this.store = store;
    this.places = places;
    walk = new VersionWalk(store);
  }

  /**
   * Looks at no more than {@code versionsMax} versions, and ends with the value with which {@code
   * bytesMax} are moved. Where values are missing, nothing is done: take the step again when they
   * are at hand.
   *
   * @return whether there is more to do
   */
  public boolean step(int versionsMax, long bytesMax) {
    VersionWalk.Mark before = walk.mark();
    Step step = new Step(versionsMax, bytesMax);
    waiting = false;
    boolean isDone = walk.step(step);
    if (waiting) {
      walk.rewind(before);
    } else {
      step.alive.forEach(this::settle);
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
        store.history().chunk(store.compactRevision()).setPlace(version, place);
      } else {
        store.setPlace(version, found.newer(), place);
      }
    }
    places.found(place, version.length);
  }

  private final class Step implements VersionWalk.Visitor {
    private final List<Found> alive = new ArrayList<>();
    private int versionsLeft;
    private long bytesLeft;

    Step(int versionsMax, long bytesMax) {
      versionsLeft = versionsMax;
      bytesLeft = bytesMax;
    }

    @Override
    public boolean isOver() {
      return versionsLeft <= 0 || bytesLeft <= 0;
    }

    @Override
    public void take(Version version, Version newer, boolean isChange) {
      versionsLeft--;
      if (version != null && version.length > 0) {
        boolean leaves = places.mustLeave(version.place);
        bytesLeft -= leaves ? version.length : 0;
        alive.add(new Found(version, newer, leaves ? valueToMove(version) : null, isChange));
      }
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
