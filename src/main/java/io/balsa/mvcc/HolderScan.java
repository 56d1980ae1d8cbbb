package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.data.HolderLimit;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.View;
import java.util.Arrays;
import java.util.List;

/**
 * Finds out which of some keys in a lock's queue hold the lock by the rule of {@link HolderLimit}.
 * It makes one pass over the queue in the index, and needs no memory for the queue's other keys.
 *
 * <p>The store may change between the steps. The scan may then count a key that has been deleted
 * since, but it misses no key that is still ahead of a candidate. So it may report too few holders,
 * but never too many. It must not be used while the store {@link Store#isChanging}.
 */
public final class HolderScan {
  private final Store store;
  private final KeyWalk walk;
  private final List<OldestKeys.Key> candidates;
  // For each candidate: the number and the lowest limit of the keys that are younger than the
  // previous candidate, up to and including the candidate itself.
  private final int[] counts;
  private final int[] limits;
  private final Counter counter = new Counter();
  private Version oldest; // It is counted last, because only this key can be a downgraded writer.

  /**
   * Prepares the scan.
   *
   * @param candidates keys of the queue whose creation the store has applied, in the order of
   *     {@link OldestKeys.Key#compareTo}
   */
  public HolderScan(Store store, KeyRange queue, List<OldestKeys.Key> candidates) {
    this.store = store;
    this.walk = new KeyWalk(store, queue, View.NEWEST);
    this.candidates = candidates;
    this.counts = new int[candidates.size()];
    this.limits = new int[candidates.size()];
    Arrays.fill(limits, HolderLimit.READERS);
  }

  /** Continues the pass, and returns whether it is complete. */
  public boolean read(Effort effort) {
    walk.visit(effort, counter);
    if (walk.isAtEnd() && oldest != null) {
      count(oldest, isDowngraded(oldest.key) ? HolderLimit.READERS : HolderLimit.of(oldest.key));
      oldest = null;
    }
    return walk.isAtEnd();
  }

  private boolean isDowngraded(Bytes writer) {
    Version mark = store.tree().locate(HolderLimit.markOf(writer));
    return mark != null && !mark.isDeletion();
  }

  private void count(Version version, int limit) {
    count(firstNotOlder(version.createRevision, version.key), limit);
  }

  private void count(int candidate, int limit) {
    if (candidate < candidates.size()) {
      counts[candidate]++;
      limits[candidate] = Math.min(limits[candidate], limit);
    }
  }

  /** Returns the index of the first candidate that is not older than the given key. */
  private int firstNotOlder(long createRevision, Bytes name) {
    int low = 0;
    int high = candidates.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (candidates.get(middle).compareTo(createRevision, name) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /**
   * Returns how many of the first candidates hold the lock, provided that they still exist. The
   * pass must be complete.
   */
  public int holders() {
    long position = 0;
    int limit = HolderLimit.READERS;
    for (int i = 0; i < candidates.size(); i++) {
      position += counts[i];
      limit = Math.min(limit, limits[i]);
      if (position > limit) {
        return i;
      }
    }
    return candidates.size();
  }

  private final class Counter implements KeyTree.Visitor {
    private final byte[] keyEnd = new byte[HolderLimit.SUFFIX_BYTES_MAX];
    private final Bytes suffix = Bytes.wrap(keyEnd); // It changes, so it must not be kept.

    @Override
    public boolean visit(Version version) {
      Version younger = version;
      if (oldest == null || version.createRevision < oldest.createRevision) {
        younger = oldest;
        oldest = version;
      }
      if (younger != null) {
        count(younger, HolderLimit.of(younger.key));
      }
      return true;
    }

    /** Needs the whole name only of the oldest key, and to order the keys of one transaction. */
    @Override
    public boolean takesPacked(Leaf leaf, int slot) {
      long created = leaf.createRevision(slot);
      int index = firstNotOlder(created, Bytes.EMPTY);
      boolean isTied =
          index < candidates.size()
              && candidates.get(index).createRevision() == created
              && leaf.find(candidates.get(index).name(), slot) != slot;
      if (isTied || oldest == null || created < oldest.createRevision) {
        return false;
      }
      leaf.copyKeyEnd(slot, keyEnd);
      count(index, HolderLimit.of(suffix));
      return true;
    }
  }
}
