package io.balsa.names;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Maps any text to a valid name, and different texts to different names.
 *
 * <p>The mapping must never change: during a rolling upgrade, instances that map one text to two
 * names would both hold the lock.
 */
public final class NameEscaping {
  private static final int NAME_CHARACTERS_MAX = 128;
  private static final int READABLE_CHARACTERS_MAX = 62; // Leaves room for "%%" and a SHA-256.
  private static final HexFormat HEX = HexFormat.of().withUpperCase();
  private static final Pattern ESCAPE = Pattern.compile("%([0-9A-F]{2}|u[0-9A-F]{4})");

  private NameEscaping() {}

  /**
   * Escapes percent signs and the characters that a name may not have: {@code orders/42} becomes
   * {@code orders%2F42}. A result that would be empty or too long ends in its SHA-256 digest.
   *
   * <p>A character up to U+00FF becomes {@code %XX}, in uppercase hexadecimal. Other Unicode
   * spaces, unpaired surrogates and U+FFFD become {@code %uXXXX}. If the escaped text has more than
   * 128 UTF-16 characters, the result is its first 62 (61 if that would split a surrogate pair),
   * then {@code %%}, then the SHA-256 of the escaped text's UTF-8 bytes in uppercase hexadecimal.
   */
  public static String escape(String text) {
    String name = escaped(text);
    return name.isEmpty() || name.length() > NAME_CHARACTERS_MAX
        ? digested(name, name.getBytes(StandardCharsets.UTF_8))
        : name;
  }

  /** Replaces each escape with its character: {@code orders%2F42} becomes {@code orders/42}. */
  public static String unescape(String name) {
    return ESCAPE
        .matcher(name)
        .replaceAll(
            escape -> {
              int c = HexFormat.fromHexDigits(escape.group(1).replace("u", ""));
              return Matcher.quoteReplacement(Character.toString(c));
            });
  }

  /** Returns a name that begins with a readable label, and ends in the digest of an identity. */
  public static String digest(String label, byte[] identity) {
    return digested(escaped(label), identity);
  }

  private static String escaped(String text) {
    StringBuilder name = new StringBuilder();
    for (int c : text.codePoints().toArray()) {
      if (isPlain(c)) {
        name.appendCodePoint(c);
      } else if (c <= 0xFF) {
        name.append('%').append(HEX.toHexDigits((byte) c));
      } else {
        name.append("%u").append(HEX.toHexDigits((char) c));
      }
    }
    return name.toString();
  }

  private static boolean isPlain(int c) {
    return "%,/=\uFFFD".indexOf(c) < 0
        && Character.getType(c) != Character.SURROGATE
        && !Character.isISOControl(c)
        && !Character.isSpaceChar(c);
  }

  /** Differs from every escaped text, which never has two percent signs in a row. */
  private static String digested(String name, byte[] identity) {
    int end = Math.min(name.length(), READABLE_CHARACTERS_MAX);
    if (end > 0 && Character.isHighSurrogate(name.charAt(end - 1))) {
      end--;
    }
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(identity);
      return name.substring(0, end) + "%%" + HEX.formatHex(digest);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }
}
