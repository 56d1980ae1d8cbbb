package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.Op.Range;
import io.balsa.mvcc.command.Op.SortOrder;
import io.balsa.mvcc.command.Op.SortTarget;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Consumer;

/**
 * Sorts the items of a range in steps, and keeps only as many as its limit lets through. Items that
 * are equal in the target stay in ascending order of their keys, whatever the direction.
 */
final class Ranking {
  /**
   * A candidate.
   *
   * @param value null unless the range is sorted by values
   */
  private record Ranked(Version version, Bytes value) {
    long heapBytes() {
      return ValueQueue.heapBytes(version) + (value == null ? 0 : value.length());
    }
  }

  private final boolean isByValue;
  private final long limit;
  private final ValueQueue unranked;
  private final PriorityQueue<Ranked> best; // The last in the order comes out first.
  private long bytes;
  private long peakBytes;

  Ranking(Items items, Range range, long limit) {
    this.isByValue = range.target() == SortTarget.VALUE;
    this.limit = limit;
    this.unranked = new ValueQueue(items);
    this.best = new PriorityQueue<>(order(range).reversed());
  }

  private static Comparator<Ranked> order(Range range) {
    Comparator<Ranked> byKey = Comparator.comparing(each -> each.version.key);
    Comparator<Ranked> ascending =
        switch (range.target()) {
          case KEY -> byKey;
          case VERSION -> Comparator.comparingLong(each -> each.version.version);
          case CREATE_REVISION -> Comparator.comparingLong(each -> each.version.createRevision);
          case MOD_REVISION -> Comparator.comparingLong(each -> each.version.modRevision);
          case VALUE -> Comparator.comparing(Ranked::value);
        };
    return (range.order() == SortOrder.DESCEND ? ascending.reversed() : ascending)
        .thenComparing(byKey);
  }

  /** Adds a candidate; returns whether more should be added before {@link #rank}. */
  boolean add(Version version) {
    return unranked.add(version);
  }

  /** Ranks the candidates; returns whether none is left. */
  boolean rank(Effort effort) {
    while (!unranked.isEmpty() && !effort.isSpent()) {
      Optional<Bytes> value = isByValue ? unranked.firstValue(any -> true) : Optional.empty();
      if (isByValue && value.isEmpty()) {
        return false;
      }
      Ranked ranked = new Ranked(unranked.first(), value.orElse(null));
      unranked.removeFirst();
      effort.spend(ranked.heapBytes());
      best.add(ranked);
      bytes += ranked.heapBytes();
      if (best.size() > limit) {
        bytes -= best.remove().heapBytes();
      }
      peakBytes = Math.max(peakBytes, bytes);
    }
    return unranked.isEmpty();
  }

  /** Hands out the items from the last to the first; returns whether none is left. */
  boolean drain(Effort effort, Consumer<Version> taker) {
    while (rank(effort) && !best.isEmpty() && !effort.isSpent()) {
      Ranked last = best.remove();
      bytes -= last.heapBytes();
      effort.spend(0);
      taker.accept(last.version);
    }
    return unranked.isEmpty() && best.isEmpty();
  }

  boolean isWaiting() {
    return unranked.isWaiting();
  }

  long heapBytes() {
    return bytes + unranked.heapBytes();
  }

  long peakBytes() {
    return peakBytes;
  }
}
