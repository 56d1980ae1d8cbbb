package io.balsa.mvcc.lease;

import io.balsa.data.Checks;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * When leases were granted or renewed, as far as one member knows, so that a time to live goes on
 * when the member starts again or restores a snapshot. One thread only; all times are of one
 * monotonic clock in nanoseconds.
 *
 * <p>The log numbers all grants and renewals in one row ({@link Lease#renewals}). So one {@link
 * Mark} dates every renewal before it, and a few hundred marks do for any number of leases: the
 * older they are, the fewer are kept.
 */
public final class RenewalTimes {
  // A renewal is dated late by at most this part of its age.
  private static final int PRECISION = 16;

  private final List<Mark> marks = new ArrayList<>(); // Renewals and times both grow.
  private long newest; // Invariant: not below the renewals of the last mark.
  private long newestNanos; // When it was seen. The process may stand still before the next mark.

  /** Every renewal up to number {@code renewals} had happened by the time {@code nanos}. */
  public record Mark(long renewals, long nanos) {}

  /** Nothing is known of the time before now. */
  public RenewalTimes() {}

  /**
   * Goes on from earlier marks.
   *
   * @param earlier as {@link #marks} gave them, of the same clock
   */
  public RenewalTimes(List<Mark> earlier) {
    for (Mark mark : earlier) {
      Checks.argument(marks.isEmpty() || isBehind(mark, last()), "mark out of order: %s", mark);
      marks.add(mark);
      newest = mark.renewals();
    }
  }

  private static boolean isBehind(Mark mark, Mark earlier) {
    return mark.renewals() > earlier.renewals() && mark.nanos() - earlier.nanos() >= 0;
  }

  /**
   * Takes note of a renewal that is in the state now.
   *
   * @return the earliest time by which it is known to have happened: never before it did
   */
  public long seen(long renewals, long nowNanos) {
    if (marks.isEmpty() || renewals > last().renewals()) {
      if (renewals > newest) {
        newest = renewals;
        newestNanos = nowNanos;
      }
      return newestNanos;
    }
    int low = 0;
    int high = marks.size() - 1; // Invariant: the renewal happened by the time of this mark.
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (marks.get(middle).renewals() < renewals) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return marks.get(high).nanos();
  }

  /**
   * Dates what was seen since the last mark.
   *
   * @return whether there was something
   */
  public boolean mark(long nowNanos) {
    if (marks.isEmpty() ? newest == 0 : newest == last().renewals()) {
      return false;
    }
    marks.add(new Mark(newest, newestNanos));
    for (int i = marks.size() - 2; i > 0; i--) {
      // Without mark i, what it dates is dated by the next one.
      long next = marks.get(i + 1).nanos();
      if (next - marks.get(i - 1).nanos() <= (nowNanos - next) / PRECISION) {
        marks.remove(i);
      }
    }
    return true;
  }

  /** What is known, the oldest first. */
  public List<Mark> marks() {
    return Collections.unmodifiableList(marks);
  }

  private Mark last() {
    return marks.get(marks.size() - 1);
  }
}
