package io.balsa.mvcc.watch;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.WatchedKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** All watches of the same keys; a node in the tree of {@link WatchIndex} unless it is one key. */
final class WatchGroup {
  private static final int NEIGHBOURS_MAX = 16; // On each side.

  final WatchedKeys keys;
  // A linked list: most groups have one watch, and thousands of a large one may close at once.
  Watch first;
  private Watch last;
  Span found; // Its changes in the revision that is being dispatched; null for none.

  // For the index.
  final long priority;
  WatchGroup left;
  WatchGroup right;
  Bytes highestEnd; // Of all below; null where one has no upper end.

  WatchGroup(WatchedKeys keys, long priority) {
    this.keys = keys;
    this.priority = priority;
  }

  void add(Watch watch) {
    watch.group = this;
    watch.before = last;
    if (last == null) {
      first = watch;
    } else {
      last.behind = watch;
    }
    last = watch;
  }

  /** The watch keeps its link to the one behind it, so that a walk can go on from it. */
  void remove(Watch watch) {
    if (watch.before == null) {
      first = watch.behind;
    } else {
      watch.before.behind = watch.behind;
    }
    if (watch.behind == null) {
      last = watch.before;
    } else {
      watch.behind.before = watch.before;
    }
  }

  /**
   * Returns a lagging watch, and those of its neighbours that lag too and want the same events.
   * Watches that resume together are neighbours, because they were added one after the other.
   */
  List<Watch> near(Watch watch, Set<Watch> lagging) {
    Watch near = watch;
    for (int i = 0; i < NEIGHBOURS_MAX && near.before != null; i++) {
      near = near.before;
    }
    List<Watch> found = new ArrayList<>();
    for (int i = 0; i <= 2 * NEIGHBOURS_MAX && near != null; i++, near = near.behind) {
      if (near.previous == watch.previous && lagging.contains(near)) {
        found.add(near);
      }
    }
    return found;
  }

  boolean isEmpty() {
    return first == null;
  }
}
