package io.balsa.config;

import java.util.EnumSet;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Handles quotes and placeholders in the values of settings. Command-line flags, environment
 * variables, YAML files and embedded options share these rules. The results depend only on the
 * text.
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

  private Spelling() {}

  /** Creates a setting from a flag, a YAML key or an embedded member's option. */
  static Setting ofText(Flag flag, String origin, String typed) {
    if (VERBATIM.contains(flag)) {
      return new Setting(origin, typed, true);
    }
    String value = withoutQuotes(typed);
    // The token keeps its quotes, because existing clusters were bootstrapped with them.
    boolean keepsQuotes =
        flag == Flag.INITIAL_CLUSTER_TOKEN || (value.isBlank() && NEVER_EMPTIED.contains(flag));
    return new Setting(origin, keepsQuotes ? typed.strip() : value, true, typed);
  }

  /** Creates a setting from an environment variable. An empty variable gives an empty value. */
  static Setting ofVariable(Flag flag, String typed) {
    // The token keeps its quotes here too.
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
}
