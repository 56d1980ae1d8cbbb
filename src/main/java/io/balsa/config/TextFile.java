package io.balsa.config;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;

/** Reads the text file to which a setting points, and detects whether it is UTF-8 or UTF-16. */
final class TextFile {
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  private TextFile() {}

  /** Returns the file's text without its byte-order mark. */
  static String read(Setting file, int bytesMax) throws BadSettingException {
    try {
      Path path = file.file();
      if (Files.size(path) > bytesMax) {
        throw file.refused("must be no larger than " + bytesMax + " bytes");
      }
      return decode(file, Files.readAllBytes(path));
    } catch (IOException e) {
      throw file.refused("must be a readable file");
    }
  }

  private static String decode(Setting file, byte[] content) throws BadSettingException {
    ByteBuffer in = ByteBuffer.wrap(content);
    CharBuffer out = CharBuffer.allocate(content.length);
    if (charset(content).newDecoder().decode(in, out, true).isError()) {
      long line = 1 + IntStream.range(0, in.position()).filter(i -> content[i] == '\n').count();
      throw file.refused("must be in UTF-8 or UTF-16, but line " + line + " is not");
    }
    String text = out.flip().toString();
    return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
  }

  /**
   * Detects the encoding from the first character, which must be a byte-order mark or ASCII (YAML
   * 1.2, section 5.2).
   */
  private static Charset charset(byte[] content) {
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
