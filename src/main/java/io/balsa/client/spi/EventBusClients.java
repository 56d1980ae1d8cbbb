package io.balsa.client.spi;

import io.balsa.bus.StopSteps;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * The event-bus clients of one Vert.x instance, as a member sees them when that instance closes.
 * The member calls {@link #endBackgroundWork} before the verticles are undeployed. Afterwards it
 * calls {@link #drain}, waits briefly for {@link #released}, stops, and calls {@link #reopen}.
 * Clients on other nodes of a clustered event bus are not included. This class is thread-safe.
 */
public final class EventBusClients {
  /** Stands for no clients. */
  public static final EventBusClients NONE = new EventBusClients(List.of());

  private final List<Ownership> ownerships;
  private final List<StandardClient> clients;

  private EventBusClients(List<Ownership> ownerships) {
    this.ownerships = ownerships;
    this.clients = ownerships.stream().map(Ownership::client).filter(Objects::nonNull).toList();
  }

  /** Returns the clients that are open now. */
  public static EventBusClients of(Vertx vertx) {
    return new EventBusClients(Ownership.onEventBusOf(vertx));
  }

  /** Calls {@link InternalClient#endBackgroundWork} of all clients at once. */
  public Future<Void> endBackgroundWork() {
    return all(clients, "end an event-bus client's jobs", StandardClient::endBackgroundWork);
  }

  /** Cancels the routines and scoped calls of all clients at once, and waits for their work. */
  public Future<Void> drain() {
    return all(clients, "drain an event-bus client", StandardClient::drain);
  }

  /**
   * Completes when the drained calls have released their locks, and the clients that are closed
   * with Vert.x have revoked their leases. The caller must limit the wait.
   */
  public Future<Void> released() {
    return all(clients, "await an event-bus client's calls", client -> client.calls().ended())
        .compose(
            none ->
                all(
                    ownerships,
                    "await an event-bus client's close",
                    Ownership::closedIfOwnerIsClosing));
  }

  /**
   * Lets the clients make scoped calls again. A verticle's {@code stop} method may still be
   * running, and on a clustered event bus it can still use the members of other nodes.
   */
  public Future<Void> reopen() {
    return StopSteps.run(
        "reopen the event-bus clients", () -> clients.forEach(StandardClient::reopen));
  }

  private static <T> Future<Void> all(List<T> items, String name, Function<T, Future<Void>> step) {
    return Future.join(
            items.stream().map(item -> StopSteps.attempt(name, () -> step.apply(item))).toList())
        .mapEmpty();
  }
}
