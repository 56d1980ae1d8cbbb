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

  private Bytes keyAt; // The lowest key that was not looked at; null behind the last.
  private long count;

  KeyWalk(Store store, KeyRange keys, View view) {
    this.store = store;
    this.keys = keys;
    this.view = view;
    this.keyAt = keys.key();
  }

  boolean isAtEnd() {
    return keyAt == null;
  }

  /** Goes back to a key that it has passed; the count is of no use then. */
  void rewind(Bytes key) {
    keyAt = key;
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
    Bytes from = keyAt;
    keyAt = null;
    if (keys.isSingle()) {
      effort.spend(from.length());
      take(store.tree().locate(from), effort, visitor);
      return;
    }
    KeyTree.Visitor step =
        new KeyTree.Visitor() {
          private boolean goesOn = true;

          @Override
          public boolean visit(Version newest) {
            if (!goesOn || effort.isSpent()) {
              keyAt = newest.key;
              return false;
            }
            effort.spend(newest.key.length());
            goesOn = take(newest, effort, visitor);
            return true;
          }

          @Override
          public boolean skips(long live, long newestRevision) {
            boolean skips = newestRevision < view.revision() && (onlyCounts || live == 0);
            count += skips ? live : 0;
            return skips;
          }
        };
    store.tree().visit(from, KeyTree.highest(keys), step);
  }

  private boolean take(Version newest, Effort effort, KeyTree.Visitor visitor) {
    Version version = store.history().at(newest, view, effort);
    count += version == null ? 0 : 1;
    return version == null || visitor.visit(version);
  }
}
