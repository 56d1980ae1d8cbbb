package io.balsa.mvcc;

import io.balsa.data.Refusal;
import io.balsa.mvcc.command.Result.Refused;

/** Counts what one operation reads against its {@link WorkLimits}. */
final class Work {
  private final boolean isLimited;
  private final long comparisonsMax;
  private final long valueBytesMax;
  private long comparisons;
  private long valueBytes;

  /** For a store with so many keys. */
  Work(WorkLimits limits, long keys) {
    this.isLimited = !limits.equals(WorkLimits.NONE);
    this.comparisonsMax = limits.comparisons() + 2 * keys;
    this.valueBytesMax = limits.valueBytes();
  }

  boolean isLimited() {
    return isLimited;
  }

  void compares(int conditions) {
    comparisons += conditions;
  }

  void reads(Version put) {
    valueBytes += WorkLimits.VALUE_OVERHEAD_BYTES + put.length;
  }

  boolean isExceeded() {
    return comparisons > comparisonsMax || valueBytes > valueBytesMax;
  }

  /** Why the operation is refused, or null. */
  Refused refusal() {
    if (!isExceeded()) {
      return null;
    }
    String excess =
        comparisons > comparisonsMax
            ? "make more than " + comparisonsMax + " comparisons"
            : "read more than " + valueBytesMax + " bytes of values to compare or keep them";
    return new Refused(
        Refusal.TOO_MUCH_WORK,
        "the write would "
            + excess
            + " while all other writes wait: split it, or compare revisions of smaller ranges");
  }
}
