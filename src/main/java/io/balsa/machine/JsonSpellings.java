package io.balsa.machine;

import java.math.BigDecimal;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Normalizes numbers and timestamps, as other languages and databases write them, into the form
 * that the JSON codec parses. For example, {@code 1.5e3} becomes {@code 1500}.
 *
 * <p>This applies only to the commands and queries that clients send to a state machine. The
 * machine's stored values need no normalizing, because the codec wrote them itself.
 */
final class JsonSpellings {
  private static final Pattern DATE_TIME =
      Pattern.compile(
          "(?<date>\\d{4}-\\d\\d-\\d\\d[T ])?(?<time>\\d\\d:\\d\\d)(?<seconds>:\\d\\d(\\.\\d{1,9})?)?"
              + "( ?((?<utc>Z|UTC)|(?<hours>[+-]\\d\\d)(:?(?<minutes>\\d\\d))?))?(?<zone>\\[.*])?");

  private JsonSpellings() {}

  /**
   * Converts a whole number such as 1500.0 or 1.5e3 to plain digits. Returns empty for a fraction,
   * or for a number beyond the codec's limits.
   */
  static Optional<String> wholeNumber(String text) {
    try {
      return Optional.of(new BigDecimal(text))
          .filter(number -> Math.abs((long) number.scale()) <= JsonCodec.SCALE_MAX)
          .map(number -> number.toBigIntegerExact().toString())
          .filter(digits -> digits.length() <= JsonCodec.DIGITS_MAX);
    } catch (ArithmeticException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  /**
   * Converts a time that contains a space, or an offset such as +0000, to ISO 8601. It never adds a
   * missing offset.
   */
  static Optional<String> dateTime(String text) {
    Matcher parts = DATE_TIME.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    String offset = parts.group("utc") == null ? "" : "Z";
    if (parts.group("hours") != null) {
      offset = parts.group("hours") + ":" + part(parts, "minutes", "00");
    }
    return Optional.of(
        part(parts, "date", "").replace(' ', 'T')
            + parts.group("time")
            + part(parts, "seconds", ":00")
            + offset
            + part(parts, "zone", ""));
  }

  private static String part(Matcher parts, String name, String otherwise) {
    return Objects.requireNonNullElse(parts.group(name), otherwise);
  }
}
