package io.balsa.cli;

import io.balsa.data.Bytes;
import io.balsa.net.ForeignText;
import io.vertx.core.json.JsonObject;
import java.util.HexFormat;
import java.util.Optional;

/** Text of users as a terminal may show it: what it would obey or hide is escaped as in Java. */
final class SafeText {
  // A format string would take seconds for a value of some megabytes.
  private static final HexFormat HEX = HexFormat.of();

  private SafeText() {}

  /** One line; bytes that are not UTF-8 are escaped one by one. */
  static String line(Bytes bytes) {
    return escaped(bytes, false);
  }

  /** The same, but with its line breaks and tabs. */
  static String lines(Bytes bytes) {
    return escaped(bytes, true);
  }

  /** One line of a text. */
  static String line(String text) {
    return escaped(text, false);
  }

  /** One line of the beginning of a text. */
  static String line(String text, int charactersMax) {
    return text.codePointCount(0, text.length()) <= charactersMax
        ? line(text)
        : line(text.substring(0, text.offsetByCodePoints(0, charactersMax))) + "...";
  }

  /** One line of JSON that means the same. JSON itself escapes only what is below a space. */
  static String json(JsonObject document) {
    StringBuilder shown = new StringBuilder();
    document
        .encode()
        .codePoints()
        .forEach(
            c -> {
              if (ForeignText.isPlain(c)) {
                shown.appendCodePoint(c);
              } else {
                for (char unit : Character.toChars(c)) {
                  shown.append(escape(unit));
                }
              }
            });
    return shown.toString();
  }

  private static String escaped(Bytes bytes, boolean keepsLines) {
    Optional<String> text = bytes.asUtf8();
    if (text.isPresent()) {
      return escaped(text.get(), keepsLines);
    }
    StringBuilder shown = new StringBuilder(bytes.length());
    for (int i = 0; i < bytes.length(); i++) {
      int b = bytes.at(i);
      if (b >= ' ' && b < 0x7f || keepsLines && b == '\n') {
        shown.append((char) b);
      } else {
        shown.append('\\').append('x').append(HEX.toHighHexDigit(b)).append(HEX.toLowHexDigit(b));
      }
    }
    return shown.toString();
  }

  private static String escaped(String text, boolean keepsLines) {
    StringBuilder shown = new StringBuilder(text.length());
    text.codePoints()
        .forEach(
            c -> {
              if (keepsLines && (c == '\n' || c == '\t') || ForeignText.isPlain(c)) {
                shown.appendCodePoint(c);
              } else {
                shown.append(escape(c));
              }
            });
    return shown.toString();
  }

  private static String escape(int c) {
    return switch (c) {
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default ->
          "\\u"
              + (Character.isBmpCodePoint(c) ? HEX.toHexDigits((char) c) : Integer.toHexString(c));
    };
  }
}
