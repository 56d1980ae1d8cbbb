package io.balsa.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static java.util.stream.Collectors.joining;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.List;
import java.util.concurrent.Future;

/** The main loop of a program that a benchmark script controls through standard input. */
final class Commands {
  static final int TIMEOUT_SECONDS = 120;

  private Commands() {}

  /** Runs the measurement that the words of a line name, and returns its figures. */
  interface Measurement {
    List<Long> run(List<String> words) throws Exception;
  }

  /** Answers each line with "done" and its figures. Exits after the last line, or at a failure. */
  static void serve(Measurement measurement) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> fail(failure));
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      List<Long> figures = measurement.run(List.of(line.split(" ")));
      System.out.println(figures.stream().map(String::valueOf).collect(joining(" ", "done ", "")));
    }
    System.exit(0);
  }

  static <T> T await(Future<T> call) throws Exception {
    return call.get(TIMEOUT_SECONDS, SECONDS);
  }

  /** Ends the program, on any thread, unless the two numbers are equal. */
  static void check(String what, long found, long expected) {
    if (found != expected) {
      fail(new IllegalStateException(what + ": found " + found + ", expected " + expected));
    }
  }

  static void fail(Throwable failure) {
    failure.printStackTrace();
    Runtime.getRuntime().halt(1);
  }
}
