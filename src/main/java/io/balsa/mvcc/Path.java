package io.balsa.mvcc;

import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * The way that an operation takes through its transactions. It is decided in steps, by the store as
 * it was before the operation. Its leaves are the puts, deletions and ranges on that way.
 */
final class Path {
  private final Store store;
  private final Op op;
  private final View view;
  private final Work work;

  private final Deque<Op> ahead = new ArrayDeque<>(1);
  private final List<Op> leaves = new ArrayList<>(1);
  private final List<Boolean> decisions = new ArrayList<>(); // Of the transactions, in order.
  private Conditions conditions; // Of the first that is ahead; null before they are begun.

  Path(Store store, Op op, Work work) {
    this.store = store;
    this.op = op;
    this.view = View.after(store.revision());
    this.work = work;
    ahead.add(op);
  }

  /** Returns whether the path is decided, or the work is over its limits. */
  boolean step(Effort effort) {
    while (!ahead.isEmpty() && !work.isExceeded()) {
      if (ahead.element() instanceof Op.Txn txn) {
        if (conditions == null) {
          conditions = new Conditions(store, view, txn.compares(), work);
        }
        if (!conditions.step(effort)) {
          return false;
        }
        enter(txn, conditions.hold());
        conditions = null;
      } else {
        leaves.add(ahead.remove());
      }
    }
    return true;
  }

  private void enter(Op.Txn txn, boolean succeeded) {
    ahead.remove();
    decisions.add(succeeded);
    List<Op> branch = succeeded ? txn.then() : txn.otherwise();
    for (int i = branch.size() - 1; i >= 0; i--) {
      ahead.addFirst(branch.get(i));
    }
  }

  boolean isWaiting() {
    return conditions != null && conditions.isWaiting();
  }

  long heapBytes() {
    return conditions == null ? 0 : conditions.heapBytes();
  }

  /** Gives up what it holds for the conditions under way; they are begun again. */
  void shrink() {
    conditions = null;
  }

  List<Op> leaves() {
    return leaves;
  }

  /** The result of the operation, out of those of its leaves. */
  OpResult result(List<OpResult> ofLeaves) {
    return op instanceof Op.Txn
        ? result(op, decisions.iterator(), ofLeaves.iterator())
        : ofLeaves.get(0);
  }

  private static OpResult result(Op op, Iterator<Boolean> decisions, Iterator<OpResult> ofLeaves) {
    if (!(op instanceof Op.Txn txn)) {
      return ofLeaves.next();
    }
    boolean succeeded = decisions.next();
    List<OpResult> results = new ArrayList<>();
    for (Op each : succeeded ? txn.then() : txn.otherwise()) {
      results.add(result(each, decisions, ofLeaves));
    }
    return new OpResult.Txn(succeeded, results);
  }
}
