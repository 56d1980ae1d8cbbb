package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.Compare;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.View;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides in steps whether all conditions of a transaction hold. Those on numbers come first, since
 * they need no value. Conditions whose ranges overlap share one walk, so each value is read once.
 */
final class Conditions {
  private static final Comparator<Compare> ORDER =
      Comparator.comparing(Conditions::isOfValue).thenComparing(compare -> compare.keys().key());

  private final Store store;
  private final View view;
  private final Work work;
  private final List<Compare> compares;
  private final ValueQueue queue;
  private final BitSet seen = new BitSet(); // The conditions whose ranges have a key.

  // The walk under way serves the conditions from `from` on and below `to`.
  private KeyWalk walk;
  private int from;
  private int to;
  private boolean isCharged; // For the first of the queue.
  private boolean failed;

  Conditions(Store store, View view, List<Compare> compares, Work work) {
    this.store = store;
    this.view = view;
    this.work = work;
    this.compares = new ArrayList<>(compares);
    this.compares.sort(ORDER);
    this.queue = new ValueQueue(store.items());
  }

  /** Returns whether they are decided, or the work is over its limits. */
  boolean step(Effort effort) {
    while (!failed && !work.isExceeded()) {
      if (queue.isEmpty() && (walk == null || walk.isAtEnd())) {
        endWalk();
        if (failed || to == compares.size()) {
          return true;
        }
        beginWalk();
      } else if (effort.isSpent()) {
        return false;
      } else if (queue.isEmpty()) {
        // The first key often decides, as when a lock asks whether its queue is empty.
        walk.visit(effort, version -> queue.add(version) && walk.count() > 1);
      } else if (!compareFirst(effort)) {
        return false;
      }
    }
    return true;
  }

  /** Once they are decided. */
  boolean hold() {
    return !failed;
  }

  boolean isWaiting() {
    return queue.isWaiting();
  }

  long heapBytes() {
    return queue.heapBytes();
  }

  private void beginWalk() {
    from = to;
    Compare first = compares.get(to++);
    KeyRange span = first.keys();
    while (to < compares.size()
        && isOfValue(compares.get(to)) == isOfValue(first)
        && span.contains(compares.get(to).keys().key())) {
      span = union(span, compares.get(to++).keys());
    }
    walk = new KeyWalk(store, span, view);
    // Where work is limited, each key counts, and all releases must refuse the same writes.
    if (!work.isLimited() && to == from + 1 && asksForNoLease(first)) {
      walk.needsOnlyLeased();
    }
  }

  private static boolean asksForNoLease(Compare compare) {
    return compare.target() == Compare.Target.LEASE
        && compare.operator() == Compare.Operator.EQUAL
        && compare.number() == 0;
  }

  /** Of a range and another that begins within it. */
  private static KeyRange union(KeyRange span, KeyRange other) {
    boolean isLonger =
        !other.isSingle()
            && !span.isUnbounded()
            && (other.isUnbounded()
                || other.end().compareTo(span.isSingle() ? span.key() : span.end()) > 0);
    return isLonger ? new KeyRange(span.key(), other.end()) : span;
  }

  /** An empty range counts as one missing key, which has no value and all numbers 0. */
  private void endWalk() {
    for (int i = seen.nextClearBit(from); i < to; i = seen.nextClearBit(i + 1)) {
      Compare compare = compares.get(i);
      failed |= isOfValue(compare) || !accepts(compare, Long.compare(0, compare.number()));
    }
  }

  /** Returns false if its value is not in memory. */
  private boolean compareFirst(Effort effort) {
    Version version = queue.first();
    boolean isRead = needsValue(version);
    if (!isCharged) {
      isCharged = true;
      work.compares(to - from);
      if (isRead) {
        work.reads(version);
      }
      if (work.isExceeded()) {
        return true;
      }
    }
    Optional<Bytes> value = isRead ? queue.firstValue(this::needsValue) : Optional.empty();
    if (isRead && value.isEmpty()) {
      return false;
    }
    for (int i = from; i < to && !failed; i++) {
      Compare compare = compares.get(i);
      effort.spend(isRead && i == from ? version.length : 0);
      if (compare.keys().contains(version.key)) {
        seen.set(i);
        failed = !accepts(compare, order(compare, version, value));
      }
    }
    queue.removeFirst();
    isCharged = false;
    return true;
  }

  private boolean needsValue(Version version) {
    for (int i = from; i < to; i++) {
      Compare compare = compares.get(i);
      if (needsValue(compare, version) && compare.keys().contains(version.key)) {
        return true;
      }
    }
    return false;
  }

  /** Values of different lengths are not equal, whatever they hold. */
  private static boolean needsValue(Compare compare, Version version) {
    boolean isOfEquality =
        compare.operator() == Compare.Operator.EQUAL
            || compare.operator() == Compare.Operator.NOT_EQUAL;
    return isOfValue(compare) && (!isOfEquality || version.length == compare.value().length());
  }

  private static int order(Compare compare, Version found, Optional<Bytes> value) {
    return switch (compare.target()) {
      case VERSION -> Long.compare(found.version, compare.number());
      case CREATE_REVISION -> Long.compare(found.createRevision, compare.number());
      case MOD_REVISION -> Long.compare(found.modRevision, compare.number());
      case LEASE -> Long.compare(found.lease, compare.number());
      case VALUE ->
          needsValue(compare, found)
              ? value.orElseThrow().compareTo(compare.value())
              : Integer.compare(found.length, compare.value().length());
    };
  }

  private static boolean accepts(Compare compare, int order) {
    return switch (compare.operator()) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
    };
  }

  private static boolean isOfValue(Compare compare) {
    return compare.target() == Compare.Target.VALUE;
  }
}
