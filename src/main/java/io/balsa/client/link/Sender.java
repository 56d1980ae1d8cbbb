package io.balsa.client.link;

import io.vertx.core.Future;

/**
 * Sends a client's calls to the cluster. A sender is either the transport itself ({@link Link}), or
 * a session that adds exactly-once writes on top of the transport. Implementations are thread-safe.
 */
public interface Sender {
  /**
   * Sends a call. It ends by its deadline, and at the latest after {@link #timeoutMillis}. The
   * future fails with a {@link io.balsa.client.BalsaException}, and completes on the caller's
   * context.
   */
  <T> Future<T> send(LinkCall<T> call);

  /** The longest time that a call takes, with all its attempts. */
  long timeoutMillis();
}
