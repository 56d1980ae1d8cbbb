package io.balsa.logging;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Whether this process has Balsa's own log, and in which format. Any thread. */
public final class ServerLog {
  private static final String NAME = "io.balsa";

  private static final int QUEUE_BYTES = 256 << 10;
  private static final long DRAIN_MILLIS_MAX = 2_000;

  private static volatile LineQueue queue;
  private static volatile boolean open;
  private static volatile boolean json;

  private ServerLog() {}

  /**
   * Configures the log.
   *
   * @param level the least severe messages of Balsa to log
   * @param asJson one JSON object a line in place of text
   * @param member its name in each JSON object; null for several members
   */
  public static void open(String level, boolean asJson, String member) {
    System.setProperty("balsa.log.level", level);
    System.setProperty("balsa.log.format", asJson ? "json" : "text");
    if (member != null) {
      System.setProperty("balsa.log.member", member);
    }
    json = asJson;
    open = true;
  }

  /**
   * Puts a queue between {@link System#err} and standard error, so that a log that nobody reads
   * blocks no thread. Call it once, before {@link #open}.
   */
  public static void queueStandardError() {
    queue =
        LineQueue.start(
            new FileOutputStream(FileDescriptor.err), QUEUE_BYTES, ServerLog::reportDropped);
    System.setErr(new PrintStream(queue, true, StandardCharsets.UTF_8));
    Runtime.getRuntime().addShutdownHook(new Thread(ServerLog::drain, "balsa-log-end"));
  }

  private static void reportDropped(long lines) {
    LoggerFactory.getLogger(NAME)
        .warn("dropped log lines because standard error is read too slowly count={}", lines);
  }

  /** Waits up to two seconds until the queue is written. Call it before {@link Runtime#halt}. */
  public static void drain() {
    try {
      if (queue != null) {
        queue.drain(DRAIN_MILLIS_MAX);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Whether {@link #open} was called: if not, the log belongs to an application. */
  public static boolean isOpen() {
    return open;
  }

  /** Prints why a command ended: as text, or in the format of the log if that is JSON. */
  public static void printEnd(PrintWriter err, Level level, String line) {
    if (json) {
      LoggerFactory.getLogger(NAME).atLevel(level).log(line);
    } else {
      err.println("balsa: " + line);
    }
  }
}
