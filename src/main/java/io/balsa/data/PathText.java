package io.balsa.data;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/**
 * Reads a path that an operator has typed. Java encodes paths in the character set of the locale,
 * and would use another file in place of one whose name it could not decode.
 */
public final class PathText {
  private static final char UNDECODED = '\uFFFD';

  private PathText() {}

  /**
   * The path of exactly this name.
   *
   * @throws InvalidPathException if Java cannot name it; its reason has the rule and the cure
   */
  public static Path parse(String text) {
    return parse(text, System.getProperty("user.dir"));
  }

  static Path parse(String text, String workingDirectory) {
    if (text.isBlank() || text.indexOf('\0') >= 0) {
      throw new InvalidPathException(text, "must be a path");
    }
    if (!isEncodable(text)) {
      throw unencodable(text, "must be a path");
    }
    Path path = Path.of(text);
    if (!path.isAbsolute() && !isEncodable(workingDirectory)) {
      throw unencodable(text, "is relative, so the working directory must have a name");
    }
    return path;
  }

  private static boolean isEncodable(String text) {
    try {
      Path.of(text);
      return text.indexOf(UNDECODED) < 0;
    } catch (InvalidPathException e) {
      return false;
    }
  }

  private static InvalidPathException unencodable(String text, String rule) {
    String charset = System.getProperty("sun.jnu.encoding");
    return new InvalidPathException(
        text,
        rule
            + " in "
            + charset
            + ", the character set of the locale"
            + ("UTF-8".equals(charset) ? "" : ": set LC_ALL=C.UTF-8"));
  }
}
