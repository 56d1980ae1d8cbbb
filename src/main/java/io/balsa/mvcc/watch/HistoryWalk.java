package io.balsa.mvcc.watch;

import io.balsa.mvcc.ChangeReader;
import io.balsa.mvcc.ChangeSearch;
import io.balsa.mvcc.ChangeSearch.Found;
import io.balsa.mvcc.Store;

/**
 * Leads a lagging watch through the history for one turn, and skips the changes of other keys where
 * that saves work.
 *
 * <p>A {@link ChangeSearch} costs about as much as the watch has left to deliver. It is not kept
 * between turns, so that a watch needs no memory for it. A watch of thousands of changed keys would
 * repeat a long search in each turn, although reading every change is cheaper for it. So each step
 * of a search puts the watch in debt, and each change that the watch passes pays some of that back.
 * A watch in debt begins no search.
 */
final class HistoryWalk {
  private static final int SEARCH_STEPS_MAX = 8 * 1024;
  private static final int CHANGES_PER_SEARCH_STEP = 8;

  private final Store store;
  private final Watch watch;
  private final long lastRevision;
  private final PollEffort poll;
  private ChangeSearch search; // Null until the turn's only search has begun.
  private int chargedSteps;
  private Found found;

  /**
   * Creates a walk that ends at {@code lastRevision}.
   *
   * @param poll is charged with the search. The turn is not, so that it can use what was found
   */
  HistoryWalk(Store store, Watch watch, long lastRevision, PollEffort poll) {
    this.store = store;
    this.watch = watch;
    this.lastRevision = lastRevision;
    this.poll = poll;
  }

  /**
   * Moves the reader to the next revision that may have changed the watch's keys.
   *
   * @return false if there is none; the reader is then at the last revision or beyond it
   */
  boolean advance(ChangeReader reader) {
    if (reader.revision() >= lastRevision) {
      return false;
    }
    reader.next();
    watch.searchDebt -= reader.size();
    if (watch.found != null) {
      found = watch.found;
      watch.found = null;
      return true;
    }
    found = search(reader.revision());
    if (found == null) {
      return true;
    }
    long revision = Math.min(found.revision(), lastRevision);
    watch.searchDebt -= revision - reader.revision();
    reader.skipTo(revision);
    return found.revision() == revision;
  }

  /** Returns where the watch's changes are in the reader's revision; null if that is not known. */
  Found found() {
    return found;
  }

  private Found search(long from) {
    if (search == null) {
      if (watch.searchDebt > 0 || from <= store.compactRevision()) {
        return null;
      }
      search = new ChangeSearch(store, watch.keys, from, SEARCH_STEPS_MAX);
    }
    Found next = search.next().orElse(null);
    int steps = search.steps() - chargedSteps;
    chargedSteps += steps;
    poll.spend(steps, 0);
    watch.searchDebt += (long) steps * CHANGES_PER_SEARCH_STEP;
    return next;
  }
}
