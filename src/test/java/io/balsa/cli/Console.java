package io.balsa.cli;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** What a command printed and how it ended. */
public record Console(int exitCode, String out, String err) {
  /** Runs a command without any environment. */
  public static Console run(String... arguments) {
    return run(Map.of(), arguments);
  }

  /** Runs a command. */
  static Console run(Map<String, String> environment, String... arguments) {
    return run(environment, InputStream.nullInputStream(), false, arguments);
  }

  /** Runs a command whose standard input is this text. */
  static Console pipe(String input, String... arguments) {
    byte[] bytes = input.getBytes(StandardCharsets.ISO_8859_1);
    return run(Map.of(), new ByteArrayInputStream(bytes), false, arguments);
  }

  /** Runs a command at a terminal. */
  static Console terminal(String... arguments) {
    return run(Map.of(), InputStream.nullInputStream(), true, arguments);
  }

  private static Console run(
      Map<String, String> environment, InputStream in, boolean isTerminal, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Streams streams = new Streams(in, out, err, isTerminal, isTerminal);
    int exitCode = BalsaCommand.run(arguments, environment, streams);
    return new Console(
        exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }
}
