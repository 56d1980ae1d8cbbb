package io.balsa.names;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the numbers and durations in a member's settings and in Spring's properties. */
public final class Quantities {
  // Templates write large numbers as 1e+06 or 1048576.0, people as 1_000_000.
  private static final Pattern WHOLE =
      Pattern.compile("[0-9][0-9_]{0,24}(\\.[0-9]{1,18})?([eE]\\+?[0-9]{1,2})?");
  private static final Pattern DURATION_PART =
      Pattern.compile("([0-9]{1,18}(?:\\.[0-9]{1,9})?)(ns|us|ms|s|m|h|d)");
  private static final Map<String, BigDecimal> UNIT_MILLIS =
      Map.of(
          "ns", new BigDecimal("0.000001"),
          "us", new BigDecimal("0.001"),
          "ms", BigDecimal.ONE,
          "s", BigDecimal.valueOf(1_000),
          "m", BigDecimal.valueOf(60_000),
          "h", BigDecimal.valueOf(3_600_000),
          "d", BigDecimal.valueOf(86_400_000));

  private Quantities() {}

  /** Returns a whole number without a sign or a unit, or -1 if the text is something else. */
  public static long whole(String text) {
    if (!WHOLE.matcher(text).matches()) {
      return -1;
    }
    try {
      return new BigDecimal(text.replace("_", "")).longValueExact();
    } catch (ArithmeticException e) { // A fraction, or too large.
      return -1;
    }
  }

  /**
   * Converts a duration to milliseconds, or returns a negative number if it is invalid or too long.
   * It accepts units, as in {@code 1d} or {@code 1m30s}, and ISO 8601, as in {@code PT1H}. Case is
   * ignored.
   */
  public static long durationMillis(String duration) {
    try {
      return duration(duration).map(Duration::toMillis).orElse(-1L);
    } catch (ArithmeticException tooLong) {
      return -1;
    }
  }

  /** Parses a duration like {@link #durationMillis}, to the nanosecond. Empty if it is invalid. */
  public static Optional<Duration> duration(String duration) {
    String text = duration.toLowerCase(Locale.ROOT).replaceFirst("^\\+", "");
    try {
      return text.contains("p") ? Optional.of(Duration.parse(text)) : sumOfParts(text);
    } catch (DateTimeParseException | ArithmeticException e) {
      return Optional.empty();
    }
  }

  private static Optional<Duration> sumOfParts(String text) {
    BigDecimal millis = BigDecimal.ZERO;
    for (String each : text.split("(?<=[a-z])(?=[0-9])", -1)) {
      Matcher part = DURATION_PART.matcher(each);
      if (!part.matches()) {
        return Optional.empty();
      }
      millis = millis.add(new BigDecimal(part.group(1)).multiply(UNIT_MILLIS.get(part.group(2))));
    }
    long nanos = millis.remainder(BigDecimal.ONE).movePointRight(6).longValue();
    return Optional.of(Duration.ofMillis(millis.toBigInteger().longValueExact()).plusNanos(nanos));
  }
}
