package io.balsa.net;

import io.balsa.data.Text;

/**
 * Text that others choose, as it may stand in a log line: one line, without anything that a
 * terminal would obey or hide, and not much of it.
 */
public final class ForeignText {
  private static final int CHARACTERS_MAX = 1_000;

  private static final int ZERO_WIDTH_NON_JOINER = 0x200c;
  private static final int ZERO_WIDTH_JOINER = 0x200d;

  private ForeignText() {}

  /** The text with an escape in place of each such character. */
  public static String of(String text) {
    return of(text, CHARACTERS_MAX);
  }

  /** Escapes the text like {@link #of(String)}, and cuts it at the given length. */
  public static String of(String text, int charactersMax) {
    if (text.length() <= charactersMax && text.codePoints().allMatch(ForeignText::isPlain)) {
      return text;
    }
    StringBuilder plain = new StringBuilder();
    text.codePoints()
        .limit(charactersMax)
        .forEach(
            c -> {
              if (isPlain(c)) {
                plain.appendCodePoint(c);
              } else {
                plain.append(Text.format("\\u%04x", c));
              }
            });
    return text.codePointCount(0, text.length()) > charactersMax
        ? plain.append("...").toString()
        : plain.toString();
  }

  /** What a failure says, or what it is where it says nothing. */
  public static String of(Throwable failure) {
    String message = failure.getMessage();
    return of(message == null || message.isBlank() ? failure.getClass().getSimpleName() : message);
  }

  /** Whether a terminal shows this character, and does nothing else. */
  public static boolean isPlain(int c) {
    if (c == ZERO_WIDTH_NON_JOINER || c == ZERO_WIDTH_JOINER) {
      return true; // Persian and Hindi words need them, and many emoji.
    }
    return switch (Character.getType(c)) {
      case Character.CONTROL,
          Character.FORMAT, // Among them those that turn the order of the rest.
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.SURROGATE ->
          false;
      default -> true;
    };
  }
}
