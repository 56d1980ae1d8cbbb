package io.balsa.cli;

import io.balsa.engine.backup.Progress;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Says on standard error how far long work is, a line every few seconds. Only people at a terminal
 * need that; logs of scripts get it with an option.
 */
final class ProgressLines implements Progress {
  static final String OPTION = "--progress";
  static final String HELP = "Report progress even if standard error is not a terminal.";

  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final PrintWriter err;
  private final boolean isWanted;
  private final String what;
  private long toldNanos = System.nanoTime();

  /**
   * For one piece of work.
   *
   * @param option whether {@link #OPTION} is given
   * @param what the work
   */
  ProgressLines(CommandSpec spec, Streams streams, boolean option, String what) {
    this.err = spec.commandLine().getErr();
    this.isWanted = option || streams.errIsTerminal();
    this.what = what;
  }

  @Override
  public void reached(long doneBytes, long totalBytes) {
    if (isDue()) {
      err.printf(Locale.ROOT, "%s: %d of %d MiB%n", what, doneBytes >> 20, totalBytes >> 20);
    }
  }

  /** Work that is not counted in bytes. */
  void reached(String state) {
    if (isDue()) {
      err.println(what + ": " + state);
    }
  }

  private boolean isDue() {
    long now = System.nanoTime();
    if (!isWanted || now - toldNanos < INTERVAL_NANOS) {
      return false;
    }
    toldNanos = now;
    return true;
  }
}
