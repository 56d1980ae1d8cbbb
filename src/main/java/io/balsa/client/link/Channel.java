package io.balsa.client.link;

import io.balsa.client.core.ClientContext;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import io.vertx.core.Future;

/**
 * Sends one client's calls over a {@link Link}, the transport to the cluster, and refuses them once
 * the client is closed. If the client has an exactly-once session, its writes go through that
 * session. This class is thread-safe.
 *
 * @param writer sends the writes: the client's session, or the link itself if there is no session
 */
public record Channel(ClientContext context, Link link, Sender writer) {
  /** The scheduler of the client. */
  public Scheduler scheduler() {
    return context.scheduler();
  }

  /**
   * Sends a call unless the client is closed. A write goes through the session, if there is one.
   */
  public <T> Future<T> send(LinkCall<T> call) {
    return context.admit(() -> (call.effect() == Effect.WRITE ? writer : link).send(call));
  }

  /** Sends a call unless the client is closed, bypassing any session. */
  public <T> Future<T> sendPlain(LinkCall<T> call) {
    return context.admit(() -> link.send(call));
  }

  /** Returns the deadline for a write that starts now and may need several calls. */
  public Deadline writeDeadline() {
    return Deadline.in(writer.timeoutMillis(), scheduler());
  }
}
