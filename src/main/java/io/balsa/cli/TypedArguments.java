package io.balsa.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The arguments of this process as they were typed. Java decodes them in the character set of the
 * locale. Without a locale, as in many containers, that makes question marks of all characters but
 * ASCII, and a command would write another key.
 */
public final class TypedArguments {
  /** Java decodes its own arguments, and encodes those of a child process, in this charset. */
  static final Charset CHARSET = Charset.forName(System.getProperty("sun.jnu.encoding"), UTF_8);

  private static final char UNDECODED = '\uFFFD';

  private TypedArguments() {}

  /** The same arguments, read as UTF-8 where the system tells their bytes. */
  public static String[] of(String[] decoded) {
    return CHARSET.equals(UTF_8) ? decoded : last(decoded, commandLine());
  }

  /** Arguments from an {@code @file} are not on the command line: those stay as they are. */
  static String[] last(String[] decoded, String commandLine) {
    byte[][] bytes = bytesOf(List.of(decoded), commandLine);
    String[] typed = new String[decoded.length];
    Arrays.setAll(typed, i -> bytes[i] == null ? decoded[i] : new String(bytes[i], UTF_8));
    return typed;
  }

  /** Finds an argument, among the last ones, that a child process would get with other bytes. */
  static Optional<String> firstChangedForChild(List<String> last) {
    return firstChanged(last, commandLine(), CHARSET);
  }

  static Optional<String> firstChanged(List<String> last, String commandLine, Charset charset) {
    byte[][] bytes = bytesOf(last, commandLine);
    for (int i = 0; i < bytes.length; i++) {
      String word = last.get(i);
      boolean isUnchanged =
          bytes[i] == null
              ? word.indexOf(UNDECODED) < 0 && charset.newEncoder().canEncode(word)
              : Arrays.equals(bytes[i], word.getBytes(charset));
      if (!isUnchanged) {
        return Optional.of(word);
      }
    }
    return Optional.empty();
  }

  /** Returns the bytes of the last arguments, with null for each that the command line lacks. */
  private static byte[][] bytesOf(List<String> last, String commandLine) {
    String[] words = commandLine.split("\0", -1); // The last part is empty.
    int first = words.length - 1 - last.size();
    byte[][] bytes = new byte[last.size()][];
    for (int i = bytes.length - 1; i >= 0 && first + i >= 0; i--) {
      String word = words[first + i];
      if (!asciiOf(word).equals(asciiOf(last.get(i)))) {
        break;
      }
      bytes[i] = word.getBytes(ISO_8859_1);
    }
    return bytes;
  }

  /** Returns one character for each byte, or nothing if the system does not tell them. */
  private static String commandLine() {
    try {
      return Files.readString(Path.of("/proc/self/cmdline"), ISO_8859_1);
    } catch (IOException notLinux) {
      return "";
    }
  }

  private static String asciiOf(String word) {
    return word.replaceAll("\\P{ASCII}+", "");
  }
}
