package io.balsa.cli;

import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * Asks for a password at the controlling terminal. Java's console exists only while standard input
 * and output both are that terminal.
 */
final class Terminal {
  private static final File DEVICE = new File("/dev/tty");
  private static final long STTY_SECONDS_MAX = 10;

  private Terminal() {}

  /** The password of a user; null if nobody can be asked. */
  static String password(String name) {
    String prompt = "password of " + name + ": ";
    try {
      return askAtDevice(prompt);
    } catch (IOException e) { // There is no terminal, or the system has no such device or no stty.
      Console console = System.console();
      char[] typed = console == null ? null : console.readPassword("%s", prompt);
      return typed == null ? null : new String(typed);
    }
  }

  private static String askAtDevice(String prompt) throws IOException {
    try (InputStream in = new FileInputStream(DEVICE);
        OutputStream out = new FileOutputStream(DEVICE)) {
      String settings = stty("-g");
      Thread onInterrupt = new Thread(() -> restore(settings));
      Runtime.getRuntime().addShutdownHook(onInterrupt);
      try {
        stty("-echo");
        out.write(prompt.getBytes(StandardCharsets.UTF_8));
        String typed = line(in);
        out.write('\n');
        return typed;
      } finally {
        restore(settings);
        Runtime.getRuntime().removeShutdownHook(onInterrupt);
      }
    }
  }

  /** Null if the input ends before the line does. */
  private static String line(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        return null;
      }
      line.write(next);
    }
    return line.toString(StandardCharsets.UTF_8);
  }

  private static void restore(String settings) {
    try {
      stty(settings);
    } catch (IOException e) {
      // The terminal is gone.
    }
  }

  private static String stty(String argument) throws IOException {
    Process stty =
        new ProcessBuilder("stty", argument)
            .redirectInput(DEVICE)
            .redirectErrorStream(true)
            .start();
    try {
      if (!stty.waitFor(STTY_SECONDS_MAX, TimeUnit.SECONDS) || stty.exitValue() != 0) {
        throw new IOException("stty " + argument + " has failed");
      }
      return new String(stty.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      stty.destroy();
    }
  }
}
