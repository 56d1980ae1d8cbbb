package io.balsa;

import io.balsa.jdk.AotTraining;
import io.balsa.threads.OwnThreads;
import java.io.IOException;
import java.util.stream.Stream;

/**
 * The main class of the JVMs in which {@code balsa archive} records its AOT caches. It calls {@link
 * Main} as the launcher would, so that a cache has the classes of a real start.
 */
final class Rehearsal {
  private Rehearsal() {}

  /** Runs a server, or else each argument as a command, whose words are separated by spaces. */
  static void main(String[] commands) throws IOException {
    if (commands[0].equals("server")) {
      serveAndTrain();
      System.exit(0);
    }
    System.exit(Stream.of(commands).mapToInt(words -> Main.run(words.split(" "))).max().orElse(0));
  }

  /** A byte on standard input begins the training. The input ends if the parent process dies. */
  private static void serveAndTrain() throws IOException {
    // The server's shutdown hook would turn a failure into the exit code 0.
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (_, failure) -> {
              System.out.println(failure);
              Runtime.getRuntime().halt(1);
            });
    OwnThreads.daemon("balsa-server", () -> Main.main(new String[] {"server"})).start();
    if (System.in.read() >= 0) {
      AotTraining.runIfRecording();
    }
  }
}
