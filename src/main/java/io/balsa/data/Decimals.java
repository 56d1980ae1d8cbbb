package io.balsa.data;

import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * Parses, formats and adds the values of distributed counters and latches. These values are signed
 * 64-bit integers, stored as decimal text.
 */
public final class Decimals {
  /** The length of the longest value, including its sign. */
  public static final int BYTES_MAX = 20;

  private static final Pattern DECIMAL = Pattern.compile("-?[0-9]{1,19}");

  private Decimals() {}

  /** Returns empty if the bytes are not a decimal number that fits in 64 bits. */
  public static OptionalLong parse(Bytes value) {
    String text = value.length() <= BYTES_MAX ? value.asUtf8().orElse("") : "";
    try {
      return DECIMAL.matcher(text).matches()
          ? OptionalLong.of(Long.parseLong(text))
          : OptionalLong.empty();
    } catch (NumberFormatException tooLarge) {
      return OptionalLong.empty();
    }
  }

  public static Bytes format(long number) {
    return Bytes.utf8(Long.toString(number));
  }

  /** Adds to a latch's count, which never drops below zero. A negative count is treated as zero. */
  public static long sumUntilZero(long number, long delta) {
    return Math.max(0, Math.max(0, number) + delta);
  }

  /** Whether the sum fits in 64 bits. */
  public static boolean fits(long number, long delta) {
    return delta < 0 ? number >= Long.MIN_VALUE - delta : number <= Long.MAX_VALUE - delta;
  }
}
