package io.balsa.clustering;

import io.balsa.client.BalsaClient;

/**
 * Tracks whether the Balsa member behind the Vert.x cluster manager has been ready at least once.
 * It polls the member's status until that first happens.
 *
 * <p>It is used only with {@code membership=managed}, where the cluster adds and removes members
 * automatically. In that mode, {@link BalsaClusterManager#isReady} becomes true when the member is
 * first ready, and stays true if the quorum is lost later.
 */
final class FirstReadiness {
  private static final long SAMPLE_MILLIS = 200;

  private final PrivateLoop loop;
  private final BalsaClient client;
  private volatile boolean isReached;

  FirstReadiness(PrivateLoop loop, BalsaClient client) {
    this.loop = loop;
    this.client = client;
  }

  /** Polls until the member is ready or the loop closes. May be called on any thread. */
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

  /** Returns whether the member has been ready at least once. May be called on any thread. */
  boolean isReached() {
    return isReached;
  }
}
