package io.balsa.data;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Tells whether a text file, such as a YAML, secret or PEM file, is in UTF-8 or UTF-16. */
public final class TextEncoding {
  private TextEncoding() {}

  /**
   * Detects the encoding from the first character, which must be a byte-order mark or ASCII (YAML
   * 1.2, section 5.2).
   */
  public static Charset of(byte[] content) {
    int first = content.length < 2 ? -1 : content[0] & 0xff;
    int second = content.length < 2 ? -1 : content[1] & 0xff;
    if ((first == 0xfe && second == 0xff) || (first == 0 && second > 0)) {
      return StandardCharsets.UTF_16BE;
    }
    return (first == 0xff && second == 0xfe) || (first > 0 && second == 0)
        ? StandardCharsets.UTF_16LE
        : StandardCharsets.UTF_8;
  }
}
