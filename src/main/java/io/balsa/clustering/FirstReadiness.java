package io.balsa.clustering;

import io.balsa.client.BalsaClient;

/** Asks a managed member for its status until it has been ready once. */
final class FirstReadiness {
  private static final long SAMPLE_MILLIS = 200;

  private final PrivateLoop loop;
  private final BalsaClient client;
  private volatile boolean isReached;

  FirstReadiness(PrivateLoop loop, BalsaClient client) {
    this.loop = loop;
    this.client = client;
  }

  /** Any thread. Ends with the loop. */
  void poll() {
    loop.call(() -> loop.onLoop(client.admin().status()))
        .onComplete(
            status -> {
              isReached = status.succeeded() && status.result().notReadyReasons().isEmpty();
              if (!isReached && !loop.isClosing()) {
                loop.scheduler().after(SAMPLE_MILLIS, this::poll);
              }
            });
  }

  /** Any thread. */
  boolean isReached() {
    return isReached;
  }
}
