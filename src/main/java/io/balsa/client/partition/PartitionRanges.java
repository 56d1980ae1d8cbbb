package io.balsa.client.partition;

import java.util.BitSet;
import java.util.StringJoiner;

/** Converts between a set of partitions and its text, such as {@code 0-7,12}. */
public final class PartitionRanges {
  private PartitionRanges() {}

  public static String format(BitSet partitions) {
    StringJoiner text = new StringJoiner(",");
    int first = partitions.nextSetBit(0);
    while (first >= 0) {
      int last = partitions.nextClearBit(first) - 1;
      text.add(first == last ? Integer.toString(first) : first + "-" + last);
      first = partitions.nextSetBit(last + 1);
    }
    return text.toString();
  }

  /** Parses a set that is not empty, or throws if it is malformed or exceeds the count. */
  static BitSet parse(String text, int count) {
    BitSet partitions = new BitSet();
    for (String range : text.split(",", -1)) {
      String[] ends = range.split("-", 2);
      int first = Integer.parseInt(ends[0]);
      int last = Integer.parseInt(ends[ends.length - 1]);
      if (first > last || last >= count) {
        throw new IllegalArgumentException(
            "partitions: found " + range + ", expected a range below " + count);
      }
      partitions.set(first, last + 1);
    }
    return partitions;
  }
}
