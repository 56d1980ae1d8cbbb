package io.balsa.kit;

import io.balsa.client.BalsaClient;
import io.balsa.client.spi.InternalClient;

/** Saves a test the TTL that a close waits for the locks that the test has left held. */
public final class Holders {
  private Holders() {}

  /** Returns the client, whose close now lets its unreleased locks expire without a wait. */
  public static BalsaClient unawaited(BalsaClient client) {
    InternalClient.of(client).calls().skipWaitForHolders();
    return client;
  }
}
