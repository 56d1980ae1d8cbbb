package io.balsa.client.lease;

import io.balsa.client.core.ClientContext;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.Sender;
import io.vertx.core.Future;

/**
 * Opens a {@link Session} automatically for writes that must be safe to retry, such as state
 * machine commands. A session lets the cluster recognize a retried write, so that it is not applied
 * twice.
 *
 * <p>This class is used when the application has not opened a session itself. It opens one for the
 * first write, and another whenever the previous session has ended.
 *
 * <p>{@link #send} and {@link #sendEvenIfFull} may be called from any thread. All state is confined
 * to the client's scheduler.
 */
public final class CommandSession implements Sender {
  private final ClientContext clientContext;
  private final Link link;
  private final Leases leases;
  private final long ttlSeconds;
  private Future<Session> session; // Null before the first command.
  private int awaitingGrant;

  /** Creates the sender, without opening a session yet. */
  public CommandSession(ClientContext clientContext, Link link, Leases leases, long ttlSeconds) {
    this.clientContext = clientContext;
    this.link = link;
    this.leases = leases;
    this.ttlSeconds = ttlSeconds;
  }

  @Override
  public long timeoutMillis() {
    return Math.max(Session.COMMAND_MILLIS, link.timeoutMillis());
  }

  @Override
  public <T> Future<T> send(LinkCall<T> command) {
    return send(command, false);
  }

  /**
   * Sends a command like {@link #send}, but without a session if the store is too full to open one.
   * This is needed to free space, because only a state machine's own commands can delete its keys.
   * A write without a session is not retried after an unknown outcome.
   */
  public <T> Future<T> sendEvenIfFull(LinkCall<T> command) {
    return send(command, true);
  }

  private <T> Future<T> send(LinkCall<T> command, boolean evenIfFull) {
    LinkCall<T> call = command.until(Deadline.in(timeoutMillis(), clientContext.scheduler()));
    // A refusal means that no attempt was or will be applied, so a new session may resend the
    // command.
    return clientContext.call(
        () ->
            attempt(call, evenIfFull)
                .recover(
                    failure ->
                        ClientErrors.isLeaseNotFound(failure)
                            ? attempt(call, evenIfFull)
                            : Future.failedFuture(failure)));
  }

  private <T> Future<T> attempt(LinkCall<T> call, boolean evenIfFull) {
    if (clientContext.isClosed()) {
      return Future.failedFuture(clientContext.closedError());
    }
    if (session == null || session.failed() || (session.succeeded() && session.result().isOver())) {
      session =
          leases
              .grant(ttlSeconds, KeptLease.Use.PLAIN)
              .map(lease -> new Session(clientContext, link, lease));
    }
    if (awaitingGrant == Session.COMMANDS_WAITING_MAX) {
      return Future.failedFuture(
          ClientErrors.tooMany(awaitingGrant + " commands wait for their session to open"));
    }
    awaitingGrant++;
    return session
        .andThen(opened -> awaitingGrant--)
        .compose(
            open -> open.sendCommand(call),
            failure ->
                evenIfFull && ClientErrors.isFull(failure)
                    ? clientContext.call(() -> link.send(call))
                    : Future.failedFuture(
                        ClientErrors.beforeSending(failure, "no session was opened: ")));
  }

  /** Refuses the commands that were not sent yet, because the client is closed. */
  public void end() {
    if (session != null && session.succeeded()) {
      session.result().end();
    }
  }
}
