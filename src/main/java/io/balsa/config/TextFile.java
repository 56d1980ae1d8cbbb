package io.balsa.config;

import io.balsa.data.TextEncoding;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;

/** Reads the text file to which a setting points, in UTF-8 or UTF-16. */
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
    if (TextEncoding.of(content).newDecoder().decode(in, out, true).isError()) {
      long line = 1 + IntStream.range(0, in.position()).filter(i -> content[i] == '\n').count();
      throw file.refused("must be in UTF-8 or UTF-16, but line " + line + " is not");
    }
    String text = out.flip().toString();
    return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
  }
}
