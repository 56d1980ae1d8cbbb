package io.balsa.mvcc.watch;

import io.balsa.mvcc.ChangeSearch.Found;
import io.balsa.mvcc.command.ChangeBytes;
import io.balsa.mvcc.command.WatchedKeys;

/** One watch: what it wants and how far it has got. */
final class Watch {
  enum State {
    /** Hears of each revision when that is dispatched. */
    LIVE,
    /** Is behind what is dispatched, and reads on. */
    LAGGING,
    /** Has found a change, and waits until its client acknowledges earlier ones. */
    STALLED,
    /** Has found a change, and waits for room in the {@link EventPool}. */
    QUEUED
  }

  final Object owner;
  final long id;
  final WatchedKeys keys;
  final boolean previous;
  final ChangeBytes parts; // Null if every revision must come whole.
  long credit;
  // The lowest revision not yet delivered or passed over. Of a live watch a lower bound: it has
  // passed over all that is dispatched.
  long next;
  State state;
  Found found; // Where the dispatcher found its changes in that revision; null if unknown.
  RevisionCursor cursor; // Null unless it stands within that revision.
  long waitsSinceNanos; // Since when its client owes an acknowledgement.
  long searchDebt; // Changes that it must pass before its next search; see HistoryWalk.

  // For the pool.
  long unacknowledgedBytes;
  long reservedBytes; // For its next delivery.
  int smallBytes; // The oldest of both, which count in the reserve for small deliveries.

  // For pacing.
  int round; // Of its last dispatched revision.
  long roundBytes; // Dispatched in that round.

  // For its group.
  WatchGroup group;
  Watch before;
  Watch behind;

  Watch(Object owner, long id, WatchedKeys keys, boolean previous, ChangeBytes parts) {
    this.owner = owner;
    this.id = id;
    this.keys = keys;
    this.previous = previous;
    this.parts = parts;
  }
}
