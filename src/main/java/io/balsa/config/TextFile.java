package io.balsa.config;

import io.balsa.data.TextEncoding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the text file to which a setting points, in UTF-8 or UTF-16. */
final class TextFile {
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
    try {
      return TextEncoding.decode(content);
    } catch (IllegalArgumentException e) {
      throw file.refused(e.getMessage());
    }
  }
}
