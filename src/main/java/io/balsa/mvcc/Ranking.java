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
 * Sorts the items of a range by another target than their keys, in steps, and keeps only as many as
 * its limit lets through. Items that are equal in the target stay in ascending order of their keys,
 * whatever the direction.
 */
final class Ranking {
  /**
   * A candidate.
   *
   * @param number its target, unless that is the value; a copy, because comparisons that follow
   *     references miss the CPU's caches
   * @param value null unless the range is sorted by values
   * @param arrival how many candidates came before, all with lower keys
   */
  private record Ranked(Version version, long number, Bytes value, long arrival) {
    long heapBytes() {
      return ValueQueue.heapBytes(version) + (value == null ? 0 : value.length());
    }
  }

  private final SortTarget target;
  private final boolean isByValue;
  private final long limit;
  private final ValueQueue unranked;
  private final PriorityQueue<Ranked> best; // The last in the order comes out first.
  private long arrivals;
  private long bytes;
  private long peakBytes;

  Ranking(Items items, Range range, long limit) {
    this.target = range.target();
    this.isByValue = target == SortTarget.VALUE;
    this.limit = limit;
    this.unranked = new ValueQueue(items);
    this.best = new PriorityQueue<>(lastFirst(range.order() == SortOrder.DESCEND));
  }

  private Comparator<Ranked> lastFirst(boolean descends) {
    return (one, other) -> {
      int ascending =
          isByValue ? one.value.compareTo(other.value) : Long.compare(one.number, other.number);
      if (ascending == 0) {
        return Long.compare(other.arrival, one.arrival);
      }
      return descends ? ascending : -ascending;
    };
  }

  private long number(Version version) {
    return switch (target) {
      case KEY, VALUE -> 0;
      case VERSION -> version.version;
      case CREATE_REVISION -> version.createRevision;
      case MOD_REVISION -> version.modRevision;
    };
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
      Version version = unranked.first();
      Ranked ranked = new Ranked(version, number(version), value.orElse(null), arrivals++);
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
