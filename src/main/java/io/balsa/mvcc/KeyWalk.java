package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.View;

/**
 * Walks along the keys of a range that a view sees alive, in order and in steps. The store may
 * change between the steps, as long as the history of the view is kept.
 */
final class KeyWalk {
  private final Store store;
  private final KeyRange keys;
  private final View view;

  private final boolean backwards;

  // The keys that were not looked at: from low on, and below high unless that is null.
  private Bytes low;
  private Bytes high;
  private boolean isAtEnd;
  private boolean needsOnlyLeased;
  private long count;

  KeyWalk(Store store, KeyRange keys, View view) {
    this(store, keys, view, false);
  }

  KeyWalk(Store store, KeyRange keys, View view, boolean backwards) {
    this.store = store;
    this.keys = keys;
    this.view = view;
    this.backwards = backwards;
    this.low = keys.key();
    this.high = KeyTree.highest(keys);
  }

  /** Lets the walk leave out keys without a lease where that saves work; its count lacks them. */
  void needsOnlyLeased() {
    needsOnlyLeased = true;
  }

  boolean isAtEnd() {
    return isAtEnd;
  }

  /** Makes this key the next. If it was passed already, the count is of no use any more. */
  void goOnAt(Bytes key) {
    isAtEnd = false;
    if (backwards) {
      high = key.append(0);
    } else {
      low = key;
    }
  }

  /** How many live keys it has passed. */
  long count() {
    return count;
  }

  /** Shows the next keys until the effort is spent, or the visitor has seen enough. */
  void visit(Effort effort, KeyTree.Visitor visitor) {
    walk(effort, visitor, false);
  }

  /** Only counts the next keys; parts of the tree that have not changed since are not entered. */
  void pass(Effort effort) {
    walk(effort, version -> true, true);
  }

  private void walk(Effort effort, KeyTree.Visitor visitor, boolean onlyCounts) {
    if (isAtEnd() || effort.isSpent()) {
      return;
    }
    isAtEnd = true;
    if (keys.isSingle()) {
      effort.spend(low.length());
      take(store.tree().locate(low), effort, visitor);
      return;
    }
    KeyTree.Visitor step =
        new KeyTree.Visitor() {
          private boolean goesOn = true;

          @Override
          public boolean visit(Version newest) {
            if (!goesOn || effort.isSpent()) {
              goOnAt(newest.key);
              return false;
            }
            effort.spend(newest.key.length());
            goesOn = take(newest, effort, visitor);
            return true;
          }

          @Override
          public boolean takesPacked(Leaf leaf, int slot) {
            boolean isSeen = leaf.isLive(slot) && leaf.modRevision(slot) < view.revision();
            if (!goesOn || effort.isSpent() || !isSeen || !visitor.takesPacked(leaf, slot)) {
              return false;
            }
            effort.spend(0);
            count++;
            return true;
          }

          @Override
          public boolean skips(long live, long newestRevision) {
            boolean skips = newestRevision < view.revision() && (onlyCounts || live == 0);
            count += skips ? live : 0;
            return skips;
          }

          @Override
          public boolean skipsUnleased(long newestRevision) {
            return needsOnlyLeased && newestRevision < view.revision();
          }
        };
    if (backwards) {
      store.tree().visitBackwards(low, high, step);
    } else {
      store.tree().visit(low, high, step);
    }
  }

  private boolean take(Version newest, Effort effort, KeyTree.Visitor visitor) {
    Version version = store.history().at(newest, view, effort);
    count += version == null ? 0 : 1;
    return version == null || visitor.visit(version);
  }
}
