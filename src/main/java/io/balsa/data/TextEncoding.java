package io.balsa.data;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;

/** Tells whether a text file, such as a YAML, secret or PEM file, is in UTF-8 or UTF-16. */
public final class TextEncoding {
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  private TextEncoding() {}

  /**
   * Returns the text without its byte-order mark.
   *
   * @throws IllegalArgumentException if it is malformed; the message is the broken rule
   */
  public static String decode(byte[] content) {
    ByteBuffer in = ByteBuffer.wrap(content);
    CharBuffer out = CharBuffer.allocate(content.length);
    if (of(content).newDecoder().decode(in, out, true).isError()) {
      long line = 1 + IntStream.range(0, in.position()).filter(i -> content[i] == '\n').count();
      throw new IllegalArgumentException(
          "must be in UTF-8 or UTF-16, but line " + line + " is not");
    }
    String text = out.flip().toString();
    return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
  }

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
