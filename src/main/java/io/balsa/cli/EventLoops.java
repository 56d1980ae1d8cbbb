package io.balsa.cli;

import io.vertx.core.Vertx;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Ends the event loops of a command. */
final class EventLoops {
  private static final long CLOSE_MILLIS_MAX = 500;

  private EventLoops() {}

  /**
   * Closes Vert.x, and waits briefly for that. A JVM delays its exit by 300 ms while a thread is in
   * native code, as an event loop is when it waits for its sockets.
   */
  static void close(Vertx vertx) {
    CountDownLatch closed = new CountDownLatch(1);
    vertx.close().onComplete(_ -> closed.countDown());
    try {
      var _ = closed.await(CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS); // The process ends anyway.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
