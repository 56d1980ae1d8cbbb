package io.balsa.sim;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/** Starts puts at a fixed rate, without waiting for their results, and records the failures. */
final class SteadyWriter {
  /** A put that has failed, with the error's kind. */
  record Failure(long startMillis, String kind) {}

  private final ClientCluster cluster;
  private final BalsaClient client;
  private final Buffer value;
  private final double intervalMillis;
  private final List<Failure> failures = new ArrayList<>();
  private double nextMillis;
  private long slowestMillis;

  SteadyWriter(ClientCluster cluster, BalsaClient client, int valueBytes, double putsPerSecond) {
    this.cluster = cluster;
    this.client = client;
    this.value = Buffer.buffer(new byte[valueBytes]);
    this.intervalMillis = 1_000 / putsPerSecond;
  }

  /** Writes from now until the given time. */
  void writeUntil(long endMillis) {
    nextMillis = cluster.millis();
    writeWhatIsDue(endMillis);
  }

  private void writeWhatIsDue(long endMillis) {
    long nowMillis = cluster.millis();
    for (; nextMillis <= nowMillis; nextMillis += intervalMillis) {
      client
          .put("balsa/steady", value)
          .onComplete(
              done -> slowestMillis = Math.max(slowestMillis, cluster.millis() - nowMillis),
              failure -> failures.add(new Failure(nowMillis, ((BalsaException) failure).kind())));
    }
    if (nextMillis < endMillis) {
      cluster
          .delay((long) Math.ceil(nextMillis - nowMillis))
          .onComplete(none -> writeWhatIsDue(endMillis));
    }
  }

  List<Failure> failures() {
    return failures;
  }

  /** Returns the latency of the slowest put that has succeeded. */
  long slowestMillis() {
    return slowestMillis;
  }
}
