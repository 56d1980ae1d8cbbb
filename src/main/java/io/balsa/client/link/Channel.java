package io.balsa.client.link;

import io.balsa.client.core.ClientContext;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import io.vertx.core.Future;

/**
 * A link as one client uses it. Any thread.
 *
 * @param writer the link, or the client's session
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

  /** The same outside of any session. */
  public <T> Future<T> sendPlain(LinkCall<T> call) {
    return context.admit(() -> link.send(call));
  }

  /** The deadline of a write that is requested now, and may take several calls. */
  public Deadline writeDeadline() {
    return Deadline.in(writer.timeoutMillis(), scheduler());
  }
}
