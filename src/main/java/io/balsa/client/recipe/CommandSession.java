package io.balsa.client.recipe;

import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.link.OnceKey;
import io.vertx.core.Future;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends the commands of a client that has no session of its own. It opens one for the first
 * command, and another whenever that has ended. Confined to the client context, but for {@link
 * #send} and {@link #sendEvenIfFull}.
 */
final class CommandSession implements WriteSender {
  static final long TTL_SECONDS = 30;

  private final ClientContext clientContext;
  private final Supplier<Future<KeptLease>> grant;
  private Future<Session> session; // Null before the first command.
  private int awaitingGrant;

  CommandSession(ClientContext clientContext, Supplier<Future<KeptLease>> grant) {
    this.clientContext = clientContext;
    this.grant = grant;
  }

  @Override
  public <T> Future<T> send(Function<OnceKey, Future<T>> command) {
    return send(command, Future::failedFuture);
  }

  /**
   * As {@link #send}, but without a session if the store is too full to open one: only a machine's
   * own commands can delete its keys. A link does not repeat such a write after an unknown outcome.
   */
  <T> Future<T> sendEvenIfFull(Function<OnceKey, Future<T>> command) {
    return send(
        command,
        failure ->
            ClientErrors.isFull(failure)
                ? sendWithoutSession(command)
                : Future.failedFuture(failure));
  }

  private <T> Future<T> sendWithoutSession(Function<OnceKey, Future<T>> command) {
    return clientContext.call(() -> WriteSender.PLAIN.send(command));
  }

  private <T> Future<T> send(
      Function<OnceKey, Future<T>> command, Function<Throwable, Future<T>> ifNotOpened) {
    // Refused means that no attempt was or will be applied, so the next session may send it.
    return clientContext.call(
        () ->
            attempt(command, ifNotOpened)
                .recover(
                    failure ->
                        ClientErrors.isLeaseNotFound(failure)
                            ? attempt(command, ifNotOpened)
                            : Future.failedFuture(failure)));
  }

  private <T> Future<T> attempt(
      Function<OnceKey, Future<T>> command, Function<Throwable, Future<T>> ifNotOpened) {
    if (clientContext.isClosed()) {
      return Future.failedFuture(clientContext.closedError());
    }
    if (session == null || session.failed() || session.succeeded() && session.result().isOver()) {
      session =
          grant.get().map(lease -> new Session(clientContext, lease)).recover(this::notOpened);
    }
    if (awaitingGrant == Session.COMMANDS_WAITING_MAX) {
      return Future.failedFuture(
          ClientErrors.tooMany(awaitingGrant + " commands wait for their session to open"));
    }
    awaitingGrant++;
    return session
        .andThen(opened -> awaitingGrant--)
        .compose(open -> open.sendCommand(command), ifNotOpened);
  }

  /** Whatever became of the lease, no command was sent. */
  private Future<Session> notOpened(Throwable failure) {
    return Future.failedFuture(
        failure instanceof OutcomeUnknownException unknown
            ? new RefusedException(
                unknown.status(), unknown.kind(), "no session was opened: " + unknown.getMessage())
            : failure);
  }

  /** Refuses the commands that were not sent yet, because the client is closed. */
  void end() {
    if (session != null && session.succeeded()) {
      session.result().end();
    }
  }
}
