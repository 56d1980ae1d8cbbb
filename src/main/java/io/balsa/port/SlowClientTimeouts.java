package io.balsa.port;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Timeouts of one event loop for slow clients: a connection without an open call is closed after
 * the limit, unless its client answers pings of HTTP/2. A call whose request is not complete by
 * then is refused, and one whose client does not take a part of its answer by then is ended.
 *
 * <p>Arriving bytes do not extend the time: a client that sends one every few seconds would hold
 * its connection, and the memory reserved for it, for ever.
 */
public final class SlowClientTimeouts {
  private static final int CHECKS_PER_LIMIT = 4;

  private final Vertx vertx;
  private final long limitNanos;
  private final long timer;
  private final Map<HttpConnection, ClientConnection> connections = new HashMap<>();
  private final Set<InboundCall> receiving = new LinkedHashSet<>(); // Oldest first.
  // Since when each call sends the present part of its answer. Oldest first.
  private final Map<InboundCall, Long> sending = new LinkedHashMap<>();
  private long lastNumber;

  /** Must be called on the event loop that it is for. */
  public SlowClientTimeouts(Vertx vertx, long limitMillis) {
    this.vertx = vertx;
    this.limitNanos = TimeUnit.MILLISECONDS.toNanos(limitMillis);
    this.timer = vertx.setPeriodic(Math.max(1, limitMillis / CHECKS_PER_LIMIT), id -> check());
  }

  /** The state of a connection, whose idle time counts from the first call of this method. */
  public ClientConnection of(HttpConnection connection) {
    ClientConnection known = connections.get(connection);
    if (known == null) {
      known = new ClientConnection(connection, ++lastNumber);
      connections.put(connection, known);
      connection.closeHandler(none -> connections.remove(connection));
    }
    return known;
  }

  void add(InboundCall call) {
    receiving.add(call);
  }

  void remove(InboundCall call) {
    receiving.remove(call);
  }

  /** A call sends a part of its answer. */
  void sending(InboundCall call) {
    sending.remove(call);
    sending.put(call, System.nanoTime());
  }

  /** The client has taken the part, or is gone. */
  void sent(InboundCall call) {
    sending.remove(call);
  }

  /** Ends all timeouts. */
  public void stop() {
    vertx.cancelTimer(timer);
  }

  private void check() {
    long now = System.nanoTime();
    List<InboundCall> late = new ArrayList<>();
    for (InboundCall call : receiving) {
      if (now - call.receivingSinceNanos() <= limitNanos) {
        break;
      }
      late.add(call);
    }
    late.forEach(InboundCall::late);
    List<InboundCall> stuck = new ArrayList<>();
    for (Map.Entry<InboundCall, Long> call : sending.entrySet()) {
      if (now - call.getValue() <= limitNanos) {
        break;
      }
      stuck.add(call.getKey());
    }
    stuck.forEach(sending::remove);
    stuck.forEach(InboundCall::abort);
    List<HttpConnection> idle = new ArrayList<>();
    connections.forEach(
        (connection, state) -> {
          if (state.isAbandoned(now, limitNanos)) {
            idle.add(connection);
          }
        });
    for (HttpConnection connection : idle) {
      connections.remove(connection);
      connection.shutdown(0, TimeUnit.SECONDS);
    }
  }
}
