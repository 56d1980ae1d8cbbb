package io.balsa.config;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Extracts the list of cluster secrets from a setting's value or a file's contents. It tolerates
 * the syntax that is often pasted along with them, such as quotes, comments or a leading {@code
 * SECRET=}.
 */
final class SecretText {
  // Files that were concatenated may have a byte-order mark each.
  private static final Pattern LINE_END = Pattern.compile("[\\r\\n\\uFEFF]");
  private static final Pattern SEPARATOR = Pattern.compile("[,\\r\\n\\uFEFF]");
  private static final Pattern ASSIGNMENT =
      Pattern.compile("(?i)^(export\\s+)?([a-z]+[-_.]){0,8}(cluster)?secret\\s*[=:]\\s*(?=\\S)");
  private static final Pattern BRACKETED = Pattern.compile("(?s)\\[(.*,.*)]");
  // A # followed directly by a single word is not a comment, because it may be a random secret.
  private static final Pattern COMMENT_LINE = Pattern.compile("(?s)#+|#.*\\s.*");

  private static final Pattern WORDS_TO_REPLACE =
      Pattern.compile("(?i)(change|replace)[-_ ]?(me|this)(?![a-z])|changeme|placeholder");
  // One in 64 secrets in Base64 begins with a slash, but hardly any lacks capital letters.
  private static final Pattern PATH =
      Pattern.compile(
          "(?s)(file:|classpath:|[A-Za-z]:\\\\|\\.{1,2}/|~/|/(run|etc|var|mnt|opt|home|vault)/)[\\w./\\\\ -]+"
              + "|/[a-z0-9_.-]+/[a-z0-9_./-]+");
  private static final Pattern JOINED = Pattern.compile("[\\w+/=-]{32,}[;\\s]+[\\w+/=-]{32,}.*");

  private SecretText() {}

  /**
   * Returns the secrets, without comments, a leading {@code NAME=}, or the quotes or brackets
   * around a list.
   */
  static List<String> secrets(String text) {
    String lines =
        LINE_END
            .splitAsStream(text)
            .map(line -> withoutComment(line.strip()))
            .map(line -> ASSIGNMENT.matcher(line).replaceFirst(""))
            .collect(Collectors.joining("\n"));
    return items(
        LINE_END
            .splitAsStream(unwrapped(lines))
            .map(SecretText::unwrapped)
            .flatMap(SEPARATOR::splitAsStream));
  }

  /** Returns the secrets with all extra text. Only the quotes around each secret are removed. */
  static List<String> literalSecrets(String text) {
    return items(SEPARATOR.splitAsStream(text));
  }

  private static List<String> items(Stream<String> parts) {
    return parts.map(Spelling::unquoted).filter(each -> !each.isEmpty()).toList();
  }

  /**
   * Removes the quotes or brackets around a list. Quotes around a single secret stay, because they
   * protect its white space.
   */
  private static String unwrapped(String list) {
    String text = list.strip();
    String inner = SEPARATOR.matcher(text).find() ? Spelling.withoutQuotes(text) : text;
    return BRACKETED.matcher(inner).matches() ? inner.substring(1, inner.length() - 1) : inner;
  }

  /** As in YAML, a comment begins after white space, and not between quotes. */
  private static String withoutComment(String line) {
    if (COMMENT_LINE.matcher(line).matches()) {
      return "";
    }
    for (int at = 0; at < line.length(); at++) {
      char c = line.charAt(at);
      char before = at == 0 ? ',' : line.charAt(at - 1);
      if ((c == '"' || c == '\'') && ",=[ \t".indexOf(before) >= 0) {
        at = Math.max(at, line.indexOf(c, at + 1));
      } else if (c == '#' && Character.isWhitespace(before) && !beginsItem(line, at)) {
        return line.substring(0, at);
      }
    }
    return line;
  }

  /** Returns whether a # begins a list item instead of a comment, as in {@code a, #b}. */
  private static boolean beginsItem(String line, int at) {
    return line.substring(0, at).stripTrailing().endsWith(",")
        && at + 1 < line.length()
        && !Character.isWhitespace(line.charAt(at + 1));
  }

  /**
   * Returns the problem if the text is clearly not meant as a single secret. The result does not
   * quote the text.
   */
  static Optional<String> mistake(String secret) {
    if (Spelling.isPlaceholder(secret) || WORDS_TO_REPLACE.matcher(secret).find()) {
      return Optional.of("is a placeholder, which others can guess");
    }
    if (PATH.matcher(secret).matches()) {
      return Optional.of(
          "is a path, which others can guess; only "
              + Flag.CLUSTER_SECRET_FILE.key()
              + " names a file");
    }
    return JOINED.matcher(secret).matches()
        ? Optional.of(
            "is several secrets joined into one; only commas and line breaks separate them")
        : Optional.empty();
  }
}
