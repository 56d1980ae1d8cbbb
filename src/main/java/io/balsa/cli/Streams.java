package io.balsa.cli;

import io.balsa.logging.ServerLog;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Standard input, output and error of a command.
 *
 * @param out buffered; text goes there through {@link #text}
 * @param outIsTerminal whether people read {@code out}; control characters must not reach them raw
 * @param errIsTerminal the same of {@code err}
 */
public record Streams(
    InputStream in,
    OutputStream out,
    OutputStream err,
    boolean outIsTerminal,
    boolean errIsTerminal) {

  /** Those of this process. */
  public static Streams ofProcess() {
    // System.out would hide that a disk is full or a pipe closed.
    return new Streams(
        System.in,
        new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)),
        new FileOutputStream(FileDescriptor.err),
        isTerminal(1),
        isTerminal(2));
  }

  /** Those of a process that runs members, which must not wait for a reader of their log. */
  public static Streams ofServer() {
    ServerLog.queueStandardError();
    Streams plain = ofProcess();
    return new Streams(plain.in, plain.out, System.err, plain.outIsTerminal, plain.errIsTerminal);
  }

  /** Writes text as UTF-8, and flushes after each line. */
  static PrintWriter text(OutputStream stream) {
    return new PrintWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8), true);
  }

  /** Java tells only whether input and output both are a terminal. */
  private static boolean isTerminal(int descriptor) {
    try {
      Path target = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor));
      return target.toString().matches("/dev/(pts/.*|tty.*|console)");
    } catch (IOException | UnsupportedOperationException e) {
      return System.console() != null;
    }
  }
}
