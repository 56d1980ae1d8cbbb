package io.balsa.config;

import io.balsa.data.Text;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A setting that cannot be used. The message is one line for the operator: the flag, variable or
 * YAML key, the value, and the rule.
 */
public final class BadSettingException extends Exception {
  private static final long serialVersionUID = 1L;

  /** The longest part of a value that a message quotes, in characters. */
  private static final int SHOWN_CHARACTERS_MAX = 120;

  // The output of SecretSetting.COMMAND, which a mistake may have put into any setting.
  private static final Pattern SECRET =
      Pattern.compile("(?<![\\w+/])[A-Za-z0-9+/]{43}=(?![\\w+/])");

  // In a URL, also after a path has lost one of its two slashes.
  private static final Pattern PASSWORD = Pattern.compile("(://?[^/:@\\s]+:)[^/@\\s]+@");

  private static final Pattern VALUE_OR_FLAG = Pattern.compile("\"[^\"]*\"|(?<!\\S)--([a-z-]+)");

  /**
   * @param line the whole message
   */
  public BadSettingException(String line) {
    super(line);
  }

  /** The error that {@code value}, given by {@code origin}, breaks {@code rule}. */
  public static BadSettingException of(String origin, String value, String rule) {
    return new BadSettingException(origin + " " + quoted(value) + ": " + rule);
  }

  /** The same error for an embedded member, whose options have other names than the flags. */
  public BadSettingException ofOptions() {
    return new BadSettingException(
        VALUE_OR_FLAG
            .matcher(getMessage())
            .replaceAll(
                found ->
                    Matcher.quoteReplacement(
                        Optional.ofNullable(found.group(1))
                            .flatMap(Flag::ofKey)
                            .map(Flag::property)
                            .orElse(found.group()))));
  }

  /** {@code text} in quotes on one line: invisible characters escaped, cut off when too long. */
  public static String quoted(String text) {
    String value = SECRET.matcher(text).replaceAll("(a secret)");
    value = PASSWORD.matcher(value).replaceAll("$1(a password)@");
    StringBuilder shown = new StringBuilder("\"");
    int end = Math.min(value.length(), SHOWN_CHARACTERS_MAX);
    for (int i = 0; i < end; i++) {
      char c = value.charAt(i);
      if (Character.isISOControl(c)
          || Character.getType(c) == Character.FORMAT
          || (Character.isSpaceChar(c) && c != ' ')) {
        shown.append(Text.format("\\u%04x", (int) c));
      } else {
        shown.append(c);
      }
    }
    return shown.append(end < value.length() ? "...\"" : "\"").toString();
  }
}
