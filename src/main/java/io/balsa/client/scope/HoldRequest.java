package io.balsa.client.scope;

import io.balsa.client.BalsaLock;
import io.balsa.client.lock.HeldLock;
import io.vertx.core.Future;
import java.util.Locale;
import java.util.function.Function;

/**
 * A request for a lock, permit or leadership, which can be sent any number of times, from any
 * thread.
 *
 * <p>Each method has a future {@code stop}. When that completes, the request stops waiting, and
 * fails as {@code lock-timeout}. If it is already complete, the request takes only a free lock.
 *
 * @param send is called on the client's scheduler, with a future that works like {@code stop}
 */
public record HoldRequest(
    Scopes scopes, Kind kind, String name, Function<Future<?>, Future<HeldLock>> send) {
  /** What is requested. In lower case, it is the key of the name in log messages. */
  public enum Kind {
    LOCK,
    PREFIX,
    SEMAPHORE,
    ELECTION
  }

  /** Acquires a bare lock for the Vert.x API. */
  public Future<BalsaLock> hold(Future<?> stop) {
    return scopes.hold(this, stop, handle -> handle);
  }

  /**
   * Acquires the lock for an adapter, which then reports the holder's events.
   *
   * @param isScoped whether the adapter runs work under the lock, and so must call {@link
   *     Acquisition#endWork}
   */
  public Future<Acquisition> acquire(boolean isScoped, Future<?> stop) {
    return scopes.acquire(this, isScoped ? HoldState.SCOPED : HoldState.BARE, stop, held -> held);
  }

  String logName() {
    return kind.name().toLowerCase(Locale.ROOT) + "=" + name;
  }
}
