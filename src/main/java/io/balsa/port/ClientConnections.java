package io.balsa.port;

import io.balsa.bus.LazyTimer;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The connections and long calls of one event loop, and the periodic check that pings them and
 * enforces the idle timeout. A client has that long to begin a call, to complete a request, and to
 * take each part of an answer.
 *
 * <p>Arriving bytes do not extend the time: a client that sends one every few seconds would hold
 * its connection, and the memory reserved for it, for ever.
 */
public final class ClientConnections {
  private static final int CHECKS_PER_TIMEOUT = 4;

  private final long timeoutNanos;
  private final LazyTimer timer; // Scheduled while there are connections or calls.
  private final Map<HttpConnection, ClientConnection> connections = new HashMap<>();
  private long lastNumber;

  // Each call enters and leaves these by itself.
  final Set<InboundCall> awaitingClient = new HashSet<>();
  final Set<InboundCall> longCalls = new LinkedHashSet<>();

  ClientConnections(Vertx vertx, long timeoutMillis) {
    this.timer = new LazyTimer(vertx, timeoutMillis / CHECKS_PER_TIMEOUT).handler(this::check);
    this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
  }

  /** The state of a connection, whose idle time counts from the first call of this method. */
  ClientConnection of(HttpConnection connection) {
    ClientConnection known = connections.get(connection);
    if (known == null) {
      known = new ClientConnection(connection, ++lastNumber);
      connections.put(connection, known);
      connection.closeHandler(none -> connections.remove(connection));
      timer.schedule();
    }
    return known;
  }

  /** A copy of the open long calls, oldest first. */
  public List<InboundCall> longCalls() {
    return List.copyOf(longCalls);
  }

  private void check() {
    if (connections.isEmpty() && awaitingClient.isEmpty() && longCalls.isEmpty()) {
      return;
    }
    timer.schedule();
    long now = System.nanoTime();
    awaitingClient.stream()
        .filter(call -> now - call.awaitedSinceNanos() > timeoutNanos)
        .toList()
        .forEach(InboundCall::timeOut);
    longCalls().forEach(InboundCall::keepAlive);
    for (HttpConnection connection : List.copyOf(connections.keySet())) {
      ClientConnection client = connections.get(connection);
      if (client != null && client.isAbandoned(now, timeoutNanos)) {
        connections.remove(connection);
        connection.shutdown(0, TimeUnit.SECONDS);
      }
    }
  }
}
