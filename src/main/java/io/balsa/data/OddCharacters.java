package io.balsa.data;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds characters that get into a secret or a password by accident, and make it differ from one
 * that looks the same. Pasting from a web page adds invisible spaces and curly quotes, and Java
 * replaces the bytes that it cannot decode.
 */
public final class OddCharacters {
  private static final int UNDECODED = 0xFFFD;
  private static final Pattern ODD =
      Pattern.compile("[\\p{Cf}\\p{Z}\\p{Pi}\\p{Pf}\\x{201A}\\x{201E}\\x{FFFD}&&[^ ]]");

  private OddCharacters() {}

  /**
   * Names the first such character, as in "the character U+00A0 (NO-BREAK SPACE)". The result shows
   * nothing else of the text.
   */
  public static Optional<String> describe(String text) {
    Matcher odd = ODD.matcher(text);
    if (!odd.find()) {
      return Optional.empty();
    }
    int character = odd.group().codePointAt(0);
    return Optional.of(
        character == UNDECODED
            ? Text.format(
                "a character that Java could not decode (U+FFFD), as happens to environment variables"
                    + " without a UTF-8 locale such as LC_ALL=C.UTF-8; this locale's encoding is %s",
                System.getProperty("native.encoding"))
            : Text.format("the character U+%04X (%s)", character, Character.getName(character)));
  }

  /**
   * Returns the end of a message about a rejected secret, such as "; the password has the character
   * U+00A0 (NO-BREAK SPACE)", or "" if the text has no such character.
   */
  public static String hint(String subject, String text) {
    return describe(text).map(odd -> "; " + subject + " has " + odd).orElse("");
  }
}
