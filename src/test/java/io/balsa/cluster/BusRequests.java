package io.balsa.cluster;

import static io.balsa.kit.Await.until;

import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * 50 requests a second from one of the {@link VertxNodes} to the address that all of them serve.
 */
final class BusRequests {
  private static final long INTERVAL_MILLIS = 20;

  private final Vertx vertx;
  private final long timer;
  private final AtomicInteger sent = new AtomicInteger();
  private final AtomicInteger lost = new AtomicInteger();
  private final AtomicInteger inFlight = new AtomicInteger();
  private final long startNanos = System.nanoTime();
  private final AtomicLong lastLostNanos = new AtomicLong(startNanos);
  private final long timeoutMillis;

  /**
   * What became of them.
   *
   * @param lastLost when the last lost one was sent, from the start
   */
  record Tally(int sent, int lost, Duration lastLost) {}

  /** Starts at once. A request is lost if none of its tries gets a reply in time. */
  BusRequests(Vertx vertx, VertxNodes nodes, int sender, long timeoutMillis, int tries) {
    this.vertx = vertx;
    this.timeoutMillis = timeoutMillis * tries;
    String path =
        "/request?address="
            + VertxNodeProgram.SHARED
            + "&millis="
            + timeoutMillis
            + "&tries="
            + tries;
    timer = vertx.setPeriodic(INTERVAL_MILLIS, id -> send(nodes, sender, path));
  }

  private void send(VertxNodes nodes, int sender, String path) {
    long now = System.nanoTime();
    sent.incrementAndGet();
    inFlight.incrementAndGet();
    nodes
        .ask(sender, path)
        .onComplete(
            answer -> {
              if (answer.failed() || !answer.result().containsKey("result")) {
                lost.incrementAndGet();
                lastLostNanos.accumulateAndGet(now, Math::max);
              }
              inFlight.decrementAndGet();
            });
  }

  /** Goes on until none has been lost for a second. */
  Tally stopWhenNoneIsLost() {
    long quietNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis + 1_000);
    until(
        "no request is lost",
        VertxNodes.LIMIT,
        () -> System.nanoTime() - lastLostNanos.get() > quietNanos);
    return stop();
  }

  Tally stop() {
    vertx.cancelTimer(timer);
    until("all requests have ended", VertxNodes.LIMIT, () -> inFlight.get() == 0);
    return new Tally(sent.get(), lost.get(), Duration.ofNanos(lastLostNanos.get() - startNanos));
  }

  /** Stops and starts each node in turn, while the next one sends requests that it repeats once. */
  static Tally duringRollingRestart(Vertx vertx, VertxNodes nodes) {
    int sent = 0;
    int lost = 0;
    for (int node = 0; node < VertxNodes.SIZE; node++) {
      BusRequests requests = new BusRequests(vertx, nodes, (node + 1) % VertxNodes.SIZE, 3_000, 2);
      until("requests are flowing", () -> requests.sent.get() > 10);
      nodes.stop(node);
      nodes.startAll();
      int before = requests.sent.get();
      until("requests reach the new process", () -> requests.sent.get() > before + 20);
      Tally tally = requests.stop();
      sent += tally.sent();
      lost += tally.lost();
    }
    return new Tally(sent, lost, Duration.ZERO);
  }
}
