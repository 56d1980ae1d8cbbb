package io.balsa.migration;

import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.util.Arrays;

/**
 * Chooses where the range of the next page ends.
 *
 * <p>etcd counts all keys of a range, also those beyond the limit. If each page asked for all
 * remaining keys, a walk would cost etcd time that is quadratic in their number. So this class
 * reads keys as numbers, and ends a range a few times as far ahead as the last page was wide. For
 * example, after the keys a/1000 to a/1999, the next range ends near a/5999. A wrong guess only
 * costs time.
 */
final class PageEnds {
  private static final int KEY_BYTES_MAX = 1_024; // Later bytes play no part in a guess.
  private static final int FIRST_SHIFT = 2;

  private ByteString first; // Of the last full page; null before there is one.
  private ByteString last;
  private int shift; // The next range is 2^shift times as wide as that page.

  /** Records a page that has reached its limit. */
  void wasFull(ByteString firstKey, ByteString lastKey) {
    first = firstKey.equals(lastKey) ? last : firstKey;
    last = lastKey;
    shift = FIRST_SHIFT;
  }

  /** Records that a range had too few keys. The width grows fast, to cross any gap in few steps. */
  void wasShort() {
    shift *= 2;
  }

  /** Returns an end above the first key of {@code rest}, and at most the end of {@code rest}. */
  ByteString next(KeySpan rest) {
    if (first == null) {
      return rest.end();
    }
    int bytes = Math.min(KEY_BYTES_MAX, Math.max(first.size(), last.size()));
    BigInteger width = number(last, bytes).subtract(number(first, bytes)).max(BigInteger.ONE);
    BigInteger end = number(rest.key(), bytes).add(width.shiftLeft(shift));
    if (end.bitLength() > Byte.SIZE * bytes) {
      return rest.end();
    }
    // The additional bit keeps leading zeros, and takes a byte of its own.
    ByteString key = ByteString.copyFrom(end.setBit(Byte.SIZE * bytes).toByteArray(), 1, bytes);
    return rest.endsAfter(key) ? key : rest.end();
  }

  private static BigInteger number(ByteString key, int bytes) {
    return new BigInteger(1, Arrays.copyOf(key.toByteArray(), bytes));
  }
}
