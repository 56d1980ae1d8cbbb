package io.balsa.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The arguments of this process as they were typed. Java decodes them in the character set of the
 * locale. Without a locale, as in many containers, that makes question marks of all characters but
 * ASCII, and a command would write another key.
 */
public final class TypedArguments {
  private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

  private TypedArguments() {}

  /** The same arguments, read as UTF-8 where the system tells their bytes. */
  public static String[] of(String[] decoded) {
    if ("UTF-8".equals(System.getProperty("sun.jnu.encoding")) || !Files.exists(COMMAND_LINE)) {
      return decoded;
    }
    try {
      return last(decoded, Files.readString(COMMAND_LINE, StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      return decoded;
    }
  }

  /** Arguments from an {@code @file} are not on the command line: those stay as they are. */
  static String[] last(String[] decoded, String commandLine) {
    String[] words = commandLine.split("\0", -1); // The last part is empty.
    int first = words.length - 1 - decoded.length;
    String[] typed = decoded.clone();
    for (int i = typed.length - 1; i >= 0 && first + i >= 0; i--) {
      String word = words[first + i];
      if (!asciiOf(word).equals(asciiOf(decoded[i]))) {
        break;
      }
      typed[i] = new String(word.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }
    return typed;
  }

  private static String asciiOf(String word) {
    return word.replaceAll("\\P{ASCII}+", "");
  }
}
