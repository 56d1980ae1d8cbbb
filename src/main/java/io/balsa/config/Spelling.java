package io.balsa.config;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Handles quotes, placeholders and durations in the values of settings. Command-line flags,
 * environment variables, YAML files and embedded options share these rules. The results depend only
 * on the text.
 */
final class Spelling {
  // These values are not unquoted: a password may contain any character, and SecretText parses the
  // secrets.
  private static final Set<Flag> VERBATIM =
      EnumSet.of(
          Flag.KEYSTORE_PASSWORD,
          Flag.TRUSTSTORE_PASSWORD,
          Flag.PEER_KEYSTORE_PASSWORD,
          Flag.PEER_TRUSTSTORE_PASSWORD,
          Flag.CLUSTER_SECRET);
  // Up to release 0.5.0, an empty pair of quotes was a valid value for these settings. Unquoting
  // must not turn it into an absent value.
  private static final Set<Flag> NEVER_EMPTIED =
      EnumSet.of(Flag.NAME, Flag.DATA_DIR, Flag.BACKUP_DIR);

  private static final Pattern ENCLOSED = Pattern.compile("\"[^\"]*\"|'[^']*'");
  private static final Pattern PLACEHOLDER =
      Pattern.compile("\\$\\{.*}|\\$\\(.*\\)|\\{\\{.*}}|<.*>|\\$[A-Z][A-Z0-9_]*|%[A-Z][A-Z0-9_]*%");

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

  private Spelling() {}

  /** Creates a setting from a flag, a YAML key or an embedded member's option. */
  static Setting ofText(Flag flag, String origin, String typed) {
    if (VERBATIM.contains(flag)) {
      return new Setting(origin, typed, true);
    }
    String value = withoutQuotes(typed);
    // The token keeps its quotes, so that it matches the token of members on earlier releases.
    boolean keepsQuotes =
        flag == Flag.INITIAL_CLUSTER_TOKEN || (value.isBlank() && NEVER_EMPTIED.contains(flag));
    return new Setting(origin, keepsQuotes ? typed.strip() : value, true, typed);
  }

  /** Creates a setting from an environment variable. An empty variable gives an empty value. */
  static Setting ofVariable(Flag flag, String typed) {
    // Release 0.1.0 treated quotes as part of the token, which must be the same on all members.
    String value = flag == Flag.INITIAL_CLUSTER_TOKEN ? typed.strip() : unquoted(typed);
    boolean isSecret = flag == Flag.CLUSTER_SECRET && !value.isEmpty();
    return new Setting(flag.variable(), isSecret ? typed : value, true, value);
  }

  /**
   * Removes the white space around a text, and then a quote at both ends, which {@code docker
   * --env-file} and properties files keep.
   */
  static String unquoted(String text) {
    String value = text.strip();
    return value.matches("(?s)\".*\"|'.*'") ? value.substring(1, value.length() - 1) : value;
  }

  /** Works like {@link #unquoted}, but keeps the quotes of a list such as {@code "a","b"}. */
  static String withoutQuotes(String text) {
    return ENCLOSED.matcher(text.strip()).matches() ? unquoted(text) : text.strip();
  }

  /**
   * Returns whether the whole text is a placeholder that a shell, a template or an operator should
   * have replaced.
   */
  static boolean isPlaceholder(String text) {
    return PLACEHOLDER.matcher(text).matches();
  }

  /** Whether a part of the text is a variable in the syntax of a shell or a template. */
  static boolean hasPlaceholder(String text) {
    return text.contains("${") || text.contains("$(") || text.contains("{{") || isPlaceholder(text);
  }

  /**
   * Converts a duration to milliseconds, or returns a negative number if it is invalid. It accepts
   * units, as in {@code 1d} or {@code 1m30s}, and ISO 8601, as in {@code PT1H}. Case is ignored.
   */
  static long durationMillis(String duration) {
    String text = duration.toLowerCase(Locale.ROOT).replaceFirst("^\\+", "");
    if (text.startsWith("p")) {
      try {
        return Duration.parse(text).toMillis();
      } catch (DateTimeParseException | ArithmeticException e) {
        return -1;
      }
    }
    BigDecimal millis = BigDecimal.ZERO;
    for (String each : text.split("(?<=[a-z])(?=[0-9])", -1)) {
      Matcher part = DURATION_PART.matcher(each);
      if (!part.matches()) {
        return -1;
      }
      millis = millis.add(new BigDecimal(part.group(1)).multiply(UNIT_MILLIS.get(part.group(2))));
    }
    return millis.min(BigDecimal.valueOf(Long.MAX_VALUE)).longValue();
  }
}
